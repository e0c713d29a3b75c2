package main

// This file checks the name of an exported file against its format.

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/export"
)

// formatsOfExtension returns the values of --as that fit a lower-case extension such as ".svg".
func formatsOfExtension(extension string) []string {
	switch extension {
	case ".svg", ".png", ".jpg", ".jpeg", ".gif", ".webp", ".pdf":
		return []string{"svg", "sequence"}
	case ".mmd", ".mermaid", ".md":
		return []string{"mermaid"}
	}
	for _, f := range export.Formats() {
		if extension == filepath.Ext(f.Suffix) || extension == "."+f.Name {
			return []string{f.Name}
		}
	}
	return nil
}

// warnOfExtension warns if --as is missing, and the output's name suggests another format.
func (o *exportOptions) warnOfExtension(warnings io.Writer) {
	extension := strings.ToLower(filepath.Ext(o.out))
	formats := formatsOfExtension(extension)
	if o.given("as") || len(formats) == 0 || slices.Contains(formats, o.as) {
		return
	}
	advice := "use --as " + strings.Join(formats, " or --as ")
	if formats[0] == "svg" && extension != ".svg" {
		advice += ", and convert the SVG with another program"
	}
	fmt.Fprintf(warnings, "raftarium: warning: %s was written as %s, because the extension does "+
		"not select the format; %s\n", o.out, o.as, advice)
}
