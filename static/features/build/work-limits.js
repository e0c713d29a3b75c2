// What storage, files and links accept as code and as the ID of a level.

/** MAX_CODE_BYTES is the size limit of the visitor's file in UTF-8 (jsraft.MaxSource). */
export const MAX_CODE_BYTES = 64 << 10;

/** @param {string} code */
export const isTooLarge = code =>
	code.length > MAX_CODE_BYTES || new TextEncoder().encode(code).length > MAX_CODE_BYTES;

/** @param {unknown} id @returns {id is string} */
export const isLevelId = id => typeof id === "string" && /^[\w-]{1,40}$/.test(id);

/**
 * parseObject parses a JSON object, and returns null for any other text.
 * @param {string} text
 * @returns {Record<string, any> | null}
 */
export function parseObject(text) {
	try {
		const value = JSON.parse(text);
		return typeof value === "object" && !Array.isArray(value) ? value : null;
	} catch {
		return null;
	}
}
