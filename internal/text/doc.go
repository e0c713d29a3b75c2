// Package text groups the helpers that format and compare the words in messages. It has no code of
// its own.
//
// The packages are small, and can be read in this order:
//
//	humanize     formats counts, sizes, lists and command lines
//	wordlist     joins words into a list such as "S1, S2 and S5", without importing fmt
//	spelling     finds the name that a mistyped one most resembles
//	verbatim     marks keys, values and names, so that the page does not translate them
//	servernames  replaces S1, S2 and so on by the names that a user's program has for its servers
//	labels       does the same for the names, indexes and terms on the analysis board
//
// The translations are in static/features/languages.
package text
