package jsraft

// This file implements the reads of the API: onRead, answerRead and refuseRead.

import (
	"math"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// readPrefix and the lab's ID make the value that stands for a read. It is a string, so that an
// index cannot be mistaken for it.
const readPrefix = "read "

func (p *process) offerRead(id int64) {
	read := strconv.AppendQuote(nil, readPrefix+string(number(id)))
	p.call(&call{handler: "onRead", arguments: [][]byte{read}})
}

// finishRead handles answerRead and refuseRead. The lab ignores all but the first for a read.
func (p *process) finishRead(r *record) *problem {
	read, _ := strconv.Unquote(r.fields[0])
	text, hasPrefix := strings.CutPrefix(read, readPrefix)
	id, isID := wholeNumber(text, 1, math.MaxInt32)
	if !hasPrefix || !isID {
		return notARead.problem(codeOf("this."+r.kind), codeOf(r.fields[0]))
	}
	body := step.CourseBody{Type: step.CourseReadAnswered, MsgID: id}
	if r.kind == "refuseRead" {
		body.Type = step.CourseReadRefused
	}
	p.tellLab(body, r.index)
	return nil
}
