package notation

// This file splits a line of a pasted post into words, and classifies them.

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// word is a run of letters, a run of digits, or one other character.
type word struct {
	text   string // normalized
	raw    string
	column int
	glued  bool // no space precedes it
	span   int  // the distance to the closing bracket, or 0
	isHost bool // it is a host name, which may have characters of all kinds; see findHosts
}

type words []word

// splitWords differs from tokenize in that it keeps the spelling, the spacing and the kinds of
// brackets, and separates letters from digits.
func splitWords(line string) (ws words) {
	previous, column := 0, 0 // the class of the previous character; 0 is a space
	for _, r := range line {
		text, class := normalize(string(r)), 1
		switch {
		case text == "":
			continue
		case r == '{', r == '}':
			text = string(r)
		case text == " ":
			class = 0
		case isNumber(text):
			class = 2
		case unicode.Is(unicode.Han, r):
			class = 3
		case unicode.IsLetter(r):
			class = 4
		}

		if class > 1 && class == previous {
			ws[len(ws)-1].text += text
			ws[len(ws)-1].raw += string(r)
		} else if class > 0 {
			ws = append(ws, word{text, string(r), column, previous != 0, 0, false})
		}
		previous, column = class, column+1
	}

	ws.matchBrackets()
	return ws
}

// at returns the text of a word, or "".
func (ws words) at(i int) string {
	if i < 0 || i >= len(ws) {
		return ""
	}
	return ws[i].text
}

func (ws words) gluedAt(i int) bool { return i < len(ws) && ws[i].glued }

// maxNumber bounds indexes and terms, so that JavaScript represents them exactly.
const maxNumber = 1 << 50

func (ws words) number(i int) (int, bool) {
	if !isNumber(ws.at(i)) {
		return 0, false
	}
	n, err := strconv.Atoi(ws.at(i))
	return n, err == nil && n < maxNumber
}

func (ws words) has(list string) bool {
	return slices.ContainsFunc(ws, func(w word) bool { return in(list, w.text) })
}

func (ws words) hasNumber() bool {
	return slices.ContainsFunc(ws, func(w word) bool { return isNumber(w.text) })
}

// String returns the words as they were written.
func (ws words) String() string {
	text := ""
	for i, w := range ws {
		if i > 0 && !w.glued {
			text += " "
		}
		text += w.raw
	}
	return text
}

// skipEllipsis returns the position after the ellipsis at a position, or the same position.
func (ws words) skipEllipsis(i int) int {
	if ws.at(i) == "…" || ws.at(i)+ws.at(i+1) == ".." {
		for in(`. …`, ws.at(i)) {
			i++
		}
	}
	return i
}

// maxDepth bounds the nesting of brackets, and with it the time to read a line.
const maxDepth = 4

// matchBrackets sets the span of each bracket that is closed.
func (ws words) matchBrackets() {
	for _, pair := range [][2]string{{"(", ")"}, {"[", "]"}, {"{", "}"}, {"<", ">"}, {"⟨", "⟩"}} {
		var open []int
		for i, w := range ws {
			if n := len(open); w.text == pair[0] && w.text+ws.at(i+1) != "<-" {
				open = append(open, i)
			} else if w.text == pair[1] && n > 0 {
				if start := open[n-1]; n <= maxDepth {
					ws[start].span = i - start
				}
				open = open[:n-1]
			}
		}
	}
}

// closing returns the position of the bracket that closes the one at a position, or -1.
func (ws words) closing(start int) int {
	if start >= len(ws) || ws[start].span == 0 || start+ws[start].span >= len(ws) {
		return -1
	}
	return start + ws[start].span
}

// in reports whether a list that is separated by spaces has a word. Chinese has no spaces, so a
// run of its characters matches a word that it ends with.
func in(list, text string) bool {
	if text == "" || (text[0] < 0xe4 && !strings.Contains(list, text)) {
		return false
	}
	for option := range strings.FieldsSeq(list) {
		if text == option || endsWithChineseWord(text, option) {
			return true
		}
	}
	return false
}

// endsWithChineseWord reports whether option starts with a Chinese character, and text consists of
// a prefix of one to nine bytes followed by option. In UTF-8, a common Chinese character has three
// bytes, so the prefix has up to three such characters. A character counts as Chinese if its first
// byte is from 0xe4 to 0xe9.
func endsWithChineseWord(text, option string) bool {
	return len(text) > len(option) && option[0] >= 0xe4 && option[0] <= 0xe9 &&
		len(text) <= len(option)+9 && strings.HasSuffix(text, option)
}

// The vocabulary of posts.
const (
	nameWords = `s n p r f server node peer replica follower machine member knoten ` +
		`服务器 节点 跟随者`
	clusterWords = `servers server nodes node peers replicas machines members servern knoten ` +
		`服务器 节点`
	leaderWords   = `leader leads l master primary 领导者 领导人 主节点`
	followerWords = `follower follow slave candidate 跟随者 候选人`
	formerWords   = `old former stale previous ex was 旧 老 原`
	downWords     = `down crashed dead offline failed killed ausgefallen 宕机 崩溃`
	goneWords     = `gone destroyed forever permanently`
	termWords     = `term terms currentterm t 任期`
	indexWords    = `index idx indexes indices logindex slot position pos 索引 下标`
	lengthWords   = `length lengths len lastindex lastlogindex matchindex 长度`
	variableWords = `lastterm lastlogterm last nextindex commitindex committed commit applied ` +
		`votes send sends append appendentries args prevlogindex prevlogterm ae req resp sent`
	variableStems = `append rpc request reply respons msg messag heartbeat snapshot payload ` +
		`batch commit appl prevlog next match vote receiv args 请求 消息 发送 追加 提交 心跳`
	settingWords = `port ports version peers voters members replicas quorum timeout timeouts ` +
		`interval ms tick ticks latency retries seed seeds pid pids cpus 端口 版本 超时`
	absentWords = `unknown unreachable unavailable available omitted shown know ` +
		`dump dumps access unbekannt`
	// otherLetterWords precede a capital letter that is not a server.
	otherLetterWords = `entry entries command commands value key write writes set client plan ` +
		`case scenario option part lab appendix`
	nonVoterWords   = `learner learners witness observer observers arbiter nonvoter joint 学习者`
	offsetWords     = `snapshot snapshots snapshotted compacted compaction offset tail tails 快照`
	correctionWords = `edit update correction actually sorry oops typo meant korrektur 更正`
	valueWords      = `values commands payloads keys ids integers werte`
	furtherWords    = `other others another remaining rest more everyone fourth fifth anderen`
	groupWords      = `follower followers replica else 2 two three four zwei beiden`
	digitWords      = `1 2 3 4 5 6 7 8 9`
	laterWords      = `after afterwards later danach später 之后 然后`
	logWords        = `log logs 日志`
	checkMarks      = `✓ ✗ ✔ ✅ ❌`
	emptyWords      = `empty leer none nil null 空`
	fillerWords     = `log logs entries has is are the a s for good of in at with now new ` +
		`current and as state role have ist hat haben der und 和 日志 新 当前 是 为 的`
	questionWords = `who which what why how can could is are does do will would ` +
		`wer welcher warum wie kann können ist sind`
	connectives  = `and the und der 和 ? ! / , -` // may follow a log in a sentence
	sentenceEnds = `. ? ! 。`
)
