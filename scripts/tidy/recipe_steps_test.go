package tidy

const (
	formatTable = "scripts/released/FORMATS.md"
	commandLine = "server/cmd/raftarium/*.go"
)

// formatRow returns the step that lists a new numbered format, such as a command, in formatTable.
// The numbers up to after need no row of their own.
func formatRow(noun string, after int) step {
	return step{files: formatTable, after: after, want: noun + `s? [^|]*\(NUMBER\b`,
		do: "add a row with \"the " + noun + " `name` (NUMBER)\" to " + formatTable}
}

// usedTwice returns the step that a name occurs in files once more, besides its declaration.
func usedTwice(files, do string) step {
	return step{files: files, want: `(?s)NAME\b.*NAME\b`, do: do}
}

var recipes = []recipe{
	{"the command", "raft/trace/*.go", `(?m)^\s*(Command\w+) +CommandKind = (\d+)`, []step{
		{files: "raft/trace/command.go", within: []string{"commandSpecs"}, want: `NAME:`,
			do: "add its name and capability to commandSpecs in raft/trace/command.go"},
		{files: "raft/sim/*.go", within: []string{"refusal"}, want: `NAME\b`,
			do: "validate it in refusal in raft/sim/command.go"},
		{files: "raft/sim/*.go", within: []string{"carryOut", "carryOutAt"}, want: `NAME\b`,
			do: "execute it in carryOut or carryOutAt in raft/sim/command.go"},
		{files: "server/internal/tools/supervisor/act.go server/internal/tools/control/control.go",
			within: []string{"Act", "Unsupported"}, want: `NAME\b`,
			except: []string{"CommandStop"}, // only scenarios use it
			do:     "execute it for live clusters in Act in server/internal/tools/supervisor/act.go, or refuse it in control.Unsupported"},
		formatRow("command", 19),
	}},
	{"the command", "raft/trace/command.go", `Command\w+: +\{"(\w+)"`, []step{
		{files: "docs/page-api.md", want: "(?m)^\\| [^|]*`NAME`", except: []string{"stop", "message"},
			do: "add it to the table of do() in docs/page-api.md"},
	}},

	{"the event", "raft/trace/*.go", `(?m)^\s*Kind(\w+) +Kind = (\d+)`, []step{
		{files: "raft/trace/codec_names.go", within: []string{"kindNames"}, want: `KindNAME:`,
			do: "add its name to kindNames in raft/trace/codec_names.go"},
		{files: "raft/trace/event.go", within: []string{"InRun"}, want: `KindNAME\b`, after: 21,
			do: "decide whether it is hashed, in Kind.InRun in raft/trace/event.go"},
		{files: "raft/trace/codec_event.go", want: `KindNAME\b`,
			do: "encode it in raft/trace/codec_event.go"},
		{files: "internal/traces/world/apply.go", want: `trace\.NAME\b`,
			do: "apply it, or list it as having no effect, in internal/traces/world/apply.go"},
		formatRow("event", 34),
	}},

	{"the note", "raft/note.go", `(?m)^\s*(Note\w+) +NoteKind = (\d+)`, []step{
		{files: "raft/note.go", within: []string{"noteSpecs"}, want: `NAME:`,
			except: []string{"NoteOther"}, do: "add its row to noteSpecs in raft/note.go"},
		{files: formatTable, want: `notes? [^|]*\(NUMBER\b`, after: 46,
			except: []string{"NoteOther"}, do: formatRow("note", 46).do},
	}},

	{"the route", "server/internal/node/api/routes.go", `"([A-Z]+ /v1/[^"]+)",`, []step{
		{files: "docs/http-api.md", want: "`NAME`", do: "add its row to docs/http-api.md"},
	}},

	{"the function", commandLine, `(?m)^func (\w+Command)\(\) \*cobra\.Command`, []step{
		usedTwice(commandLine, "add it to a command group in server/cmd/raftarium/main.go"),
	}},

	{"the product", "server/internal/tools/attach/*/*.go",
		`(?m)^package (\w+)$(?:\n(?:[^p\n].*)?)*?\nfunc Recognise\(`, []step{
			{files: "server/internal/tools/attach/*.go", within: []string{"recognise"}, want: `NAME\.Recognise\(`,
				do: "add it to recognise in server/internal/tools/attach/product.go"},
			{files: "server/internal/tools/attach/*.go", within: []string{"newProductClient"}, want: `NAME\.New`,
				do: "add it to newProductClient in server/internal/tools/attach/product.go"},
			{files: "server/cmd/raftarium/attach.go", want: `(?i)NAME`,
				do: "name it in the help in server/cmd/raftarium/attach.go"},
			{files: "docs/attaching.md", want: `(?i)NAME`, do: "describe it in docs/attaching.md"},
		}},

	{"the lab's check", "internal/lab/judge/*.go", `(?m)^(?:\t|var )([a-z]\w*) += (?:safety|liveness)\(`,
		[]step{{files: "internal/lab/judge/*.go", want: `NAME[,)}\n]`,
			do: "pass it to violation, in its subject's file in internal/lab/judge"}}},
	{"the fault script", "internal/lab/traps_*.go", `(?m)^func (\w+)\(d \*driver, \w+ raft\.NodeID\) \{`,
		[]step{usedTwice("internal/lab/*.go", "add it to laterTraps in internal/lab/traps.go")}},
}
