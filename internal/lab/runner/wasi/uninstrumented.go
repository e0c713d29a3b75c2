package wasi

// This file handles programs that cannot be instrumented. Such a program must not be tested:
// without the loop hooks a correct program can fail as a busy loop, and without the pause points a
// bug can go unnoticed. Only the line markers are optional, because no check depends on them.

import (
	"context"
	"errors"
	"fmt"
	"go/scanner"
	"go/version"
	"runtime"
	"strings"
)

// explainSyntaxError returns the error for a file that our parser has rejected. That is the
// compiler's own error, unless the user's release of Go accepts the file.
func (b *builder) explainSyntaxError(ctx context.Context, syntax *scanner.Error,
	own []listedPackage) error {
	if _, err := b.compilePortable(ctx, b.files, own); err != nil {
		return err
	}
	remedy := "update raftarium"
	if version.Compare(version.Lang(b.tool.release), version.Lang(runtime.Version())) > 0 {
		remedy += " to a build made with " + b.tool.release + " or later"
	}
	return fmt.Errorf("%s compiles with %s, but this raftarium was built with %s and cannot "+
		"parse line %d (%s): %s, or avoid that syntax", b.relative(syntax.Pos.Filename),
		b.tool.release, runtime.Version(), syntax.Pos.Line, syntax.Msg, remedy)
}

// compileUnmarked compiles the files in hooked, after the marked files did not compile.
// Instrumentation shifts columns, so it first compiles the original files, which yields accurate
// error messages.
func (b *builder) compileUnmarked(ctx context.Context, hooked map[string][]byte) ([]byte, error) {
	if _, err := b.compile(ctx, b.files); err != nil {
		return nil, err
	}
	binary, err := b.compile(ctx, hooked)
	if failed := (*CompileError)(nil); errors.As(err, &failed) {
		return nil, fmt.Errorf("the program compiles, but not with the calls that the lab adds to "+
			"its loops and locks (%s): update raftarium, or rewrite that line",
			b.firstDiagnostic(failed))
	}
	return binary, err
}

// firstDiagnostic returns the first line of the compiler's output that is not a package's name.
func (b *builder) firstDiagnostic(failed *CompileError) string {
	for line := range strings.Lines(b.restoreNames(failed.Output)) {
		if !strings.HasPrefix(line, "# ") {
			return strings.TrimSpace(line)
		}
	}
	return ""
}
