// The reason why a cluster cannot be shown may end with a shell command that can show it. The reason
// passes through the stage as one string, so these functions add the command and take it off again.

/** withCommand appends a shell command to a message. @param {string} text @param {string} [command] */
export const withCommand = (text, command) => (command ? `${text} Command: \`${command}\`` : text);

/** splitCommand reverses withCommand. The command is "" if there is none. @param {string} message */
export function splitCommand(message) {
	const [, text = message, command = ""] = /^(.*) Command: `(.+)`$/s.exec(message) ?? [];
	return { text, command };
}
