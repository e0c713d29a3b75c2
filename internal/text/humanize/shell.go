package humanize

// This file formats commands that the user copies into a shell.

import (
	"runtime"
	"strings"
)

const onWindows = runtime.GOOS == "windows"

// unquoted lists the characters that are safe without quotes in every supported shell.
const unquoted = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+=:"

// Shell joins words into a command line for this system's shell, quoting those that need it. Use
// it for every user-supplied argument, such as a path, in a printed command.
func Shell(words ...string) string {
	if onWindows {
		return join(words, quoteWindows)
	}
	return join(words, quotePOSIX)
}

func join(words []string, quote func(string) string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = quote(word)
	}
	return strings.Join(quoted, " ")
}

func quotePOSIX(word string) string {
	if word != "" && strings.Trim(word, unquoted+",@%") == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// quoteWindows uses double quotes, which cmd.exe, PowerShell and Git Bash all understand. Git Bash
// needs them around any path with a backslash. The shells do not agree on how to protect the
// characters $, `, " and %, so a word that has one is quoted for PowerShell, the default shell.
func quoteWindows(word string) string {
	switch {
	case word != "" && strings.Trim(word, unquoted) == "":
		return word
	case strings.ContainsAny(word, "$`\"%"):
		return "'" + strings.ReplaceAll(word, "'", "''") + "'"
	}
	// Backslashes before the closing quote would escape it, unless they are doubled.
	return `"` + word + word[len(strings.TrimRight(word, `\`)):] + `"`
}

// ShellLines joins backslash-continued lines on Windows, where cmd.exe and PowerShell use different
// continuation characters. On other systems it returns the text unchanged.
func ShellLines(text string) string {
	if onWindows {
		return joinLines(text)
	}
	return text
}

func joinLines(text string) string {
	lines := strings.Split(text, " \\\n")
	for i := 1; i < len(lines); i++ {
		lines[i] = strings.TrimLeft(lines[i], " ")
	}
	return strings.Join(lines, " ")
}
