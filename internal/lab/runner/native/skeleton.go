package native

import (
	"bytes"
	_ "embed"
	"strings"
)

var (
	//go:embed skeletons/raft.py
	pythonSkeleton []byte
	//go:embed skeletons/raft.mjs
	javaScriptSkeleton []byte
)

// Skeleton returns a starter program for "python" or "javascript". It handles Maelstrom's protocol,
// timers and saving, and leaves all of Raft to its user. The file should be made executable,
// because Maelstrom runs it through its shebang.
func Skeleton(language string) (fileName string, content []byte, ok bool) {
	switch strings.ToLower(language) {
	case "python":
		return "raft.py", bytes.Clone(pythonSkeleton), true
	case "javascript":
		return "raft.mjs", bytes.Clone(javaScriptSkeleton), true
	}
	return "", nil, false
}
