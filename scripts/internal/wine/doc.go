// Package wine tests the Windows build under Wine. It has only tests, which
// 'make check PARTS=wine' runs.
//
// Wine refuses to rename or remove an open file as Windows does, and provides a console. It has no
// NTFS and no PowerShell.
package wine
