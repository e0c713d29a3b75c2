package replica

import (
	"slices"
	"strings"
	"unicode"
)

// Schema lists the RPC names and field names that a Variant uses on the wire.
type Schema struct {
	Methods []Method
	Entry   []Field // fields of a log entry; each Slot names a field of Entry

	maelstrom bool
}

// Method describes one kind of RPC.
type Method struct {
	Kind            Kind
	Name, ReplyName string
	Args, Reply     []Field
}

// Field is a field of a request, a reply or an entry.
type Field struct {
	Name string // on the wire
	Slot string // the name of the field of RPC or Entry that holds its value
}

// styles defines the wire names of each Style. For each Kind it lists the method name, the argument
// fields and the reply fields. A field is written as Slot=Name, or as Slot if the two are equal.
var styles = [...]struct {
	methods [ReadIndex + 1][3]string
	entry   string
}{
	Paper: {entry: "Term Command", methods: [...][3]string{
		{"RequestVote", "Term From=CandidateId Index=LastLogIndex LogTerm=LastLogTerm Pre=PreVote",
			"Term OK=VoteGranted"},
		{"PreVote", "Term From=CandidateId Index=LastLogIndex LogTerm=LastLogTerm",
			"Term OK=VoteGranted"},
		{"AppendEntries", "Term From=LeaderId Index=PrevLogIndex LogTerm=PrevLogTerm Entries " +
			"Commit=LeaderCommit",
			"Term OK=Success Index=ConflictIndex LogTerm=ConflictTerm Match=MatchIndex"},
		{"InstallSnapshot", "Term From=LeaderId Index=LastIncludedIndex LogTerm=LastIncludedTerm " +
			"Data", "Term"},
		{"ReadIndex", "Term", "Term OK=Confirmed Index"},
	}},
	Terse: {entry: "Term Command=Op", methods: [...][3]string{
		{"Vote", "Term From Index=LastIndex LogTerm=LastTerm Pre", "Term OK=Granted"},
		{"PreVote", "Term From Index=LastIndex LogTerm=LastTerm", "Term OK=Granted"},
		{"Append", "Term From Index=PrevIndex LogTerm=PrevTerm Entries Commit",
			"Term OK=Ok Index=HintIndex LogTerm=HintTerm Match"},
		{"Install", "Term From Index=SnapshotIndex LogTerm=SnapshotTerm Data=Snapshot", "Term"},
		{"ReadIndex", "Term", "Term OK=Ok Index"},
	}},
	Prefixed: {entry: "Index=EntryIndex Term=EntryTerm Command=Cmd", methods: [...][3]string{
		{"HandleRequestVote", "Term=CandidateTerm From=CandidateIndex " +
			"Index=CandidateLastLogIndex LogTerm=CandidateLastLogTerm Pre=IsPreVote",
			"Term=VoterTerm OK=Voted"},
		{"RequestPreVote", "Term=NextTerm From=CandidateIndex Index=CandidateLastLogIndex " +
			"LogTerm=CandidateLastLogTerm", "Term=VoterTerm OK=Voted"},
		{"RequestAppendEntry", "Term=LeaderTerm From=LeaderId Index=PreviousLogIndex " +
			"LogTerm=PreviousLogTerm Entries=Logs Commit=LeaderCommitIndex",
			"Term=FollowerTerm OK=Success Index=XIndex LogTerm=XTerm Match=LastMatchIndex"},
		{"AcceptSnapshot", "Term=LeaderTerm From=LeaderId Index=LastIncludeIndex " +
			"LogTerm=LastIncludeTerm Data=SnapshotData", "Term=FollowerTerm"},
		{"RequestReadIndex", "Term=FollowerTerm", "Term=LeaderTerm OK=Confirmed Index=ReadIndex"},
	}},
}

// CourseSchema returns the names in the MIT lab's interface, which are Go identifiers.
func CourseSchema(v Variant) *Schema {
	v.FollowerReads = false
	return newSchema(v.withDefaults(), "Reply", func(name string) string { return name })
}

// maelstromSchema returns the names in Maelstrom's interface.
func maelstromSchema(v Variant) *Schema {
	suffix, spell := "_res", snakeCase
	if v.Style != Paper {
		suffix = "_ok"
	}
	if v.Style == Terse {
		spell = func(name string) string { return strings.ToLower(name[:1]) + name[1:] }
	}
	s := newSchema(v.withDefaults(), suffix, spell)
	s.maelstrom = true
	return s
}

func newSchema(v Variant, replySuffix string, spell func(string) string) *Schema {
	unusedSlots := map[string]bool{"Pre": !v.PreVoteFlag, "Match": !v.MatchIndex}
	for _, slot := range []string{"Index", "LogTerm", "Entries", "Commit"} {
		unusedSlots[slot] = v.Stage == ElectionsOnly
	}

	fields := func(list string) (fields []Field) {
		for word := range strings.FieldsSeq(list) {
			slot, name, renamed := strings.Cut(word, "=")
			if !renamed {
				name = slot
			}
			if !unusedSlots[slot] {
				fields = append(fields, Field{Name: spell(name), Slot: slot})
			}
		}
		return fields
	}

	unusedKinds := map[Kind]bool{PreVote: !v.PreVote || v.PreVoteFlag,
		InstallSnapshot: v.Stage >= NoSnapshots, ReadIndex: !v.FollowerReads}
	s := &Schema{Entry: fields(styles[v.Style].entry)}
	for kind, m := range styles[v.Style].methods {
		if !unusedKinds[Kind(kind)] {
			s.Methods = append(s.Methods, Method{Kind: Kind(kind), Name: spell(m[0]),
				ReplyName: spell(m[0]) + replySuffix, Args: fields(m[1]), Reply: fields(m[2])})
		}
	}
	return s
}

func (s *Schema) method(kind Kind) *Method {
	return &s.Methods[slices.IndexFunc(s.Methods, func(m Method) bool { return m.Kind == kind })]
}

func snakeCase(name string) string {
	var b strings.Builder
	for i, c := range name {
		if i > 0 && unicode.IsUpper(c) {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(c))
	}
	return b.String()
}
