package levels

import (
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// Blame returns the earlier level whose code has the bug that v describes. The source is the file
// that was tested. It returns false if the bug is in this level's code, or if it cannot tell.
func (l Level) Blame(source string, v *verdict.Verdict) (earlier Level, ok bool) {
	numbers := levelOfLines(strings.Split(source, "\n"))
	for _, s := range v.Story {
		for _, line := range s.Lines {
			if line.Main && line.Number >= 1 && line.Number <= len(numbers) {
				if n := numbers[line.Number-1]; n >= 1 && n < l.Number {
					return all[n-1], true
				}
			}
		}
	}
	return Level{}, false
}
