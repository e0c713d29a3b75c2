// Package text groups the helpers that format and compare the words in messages. It has no code of
// its own.
//
// The packages are small, and can be read in this order:
//
//	humanize   formats counts, sizes, lists and command lines
//	wordlist   joins words into a list such as "S1, S2 and S5"
//	spelling   finds the name that a mistyped one most resembles
//	verbatim   marks keys, values and names, so that the page does not translate them
//	textfile   decodes the text files that users supply
//	downcause  names the reasons why a server is down
//
// The translations are in static/features/languages.
package text
