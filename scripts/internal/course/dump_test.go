package course

import (
	"fmt"
	"testing"
)

func TestDump(t *testing.T) {
	for _, s := range load(t).Steps {
		fmt.Printf("%-18s %4d ms %3.1fs %2dw %s |", s.ID, (s.Until-s.At)/1000, s.Seconds, countWords(screen(s)), s.Spotlight)
		if s.ID == "silence" {
			for _, n := range s.State.Nodes {
				fmt.Print(" ", (n.Deadline-s.At)/1000, "/", (n.Deadline-n.DeadlineFrom)/1000)
			}
		}
		fmt.Println()
	}
}
