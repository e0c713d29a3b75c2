package static

// This file checks that the page can send, acknowledge and translate every command of package trace.

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/trace"
)

// pageCommands returns the kinds of command that the page can send. It omits the command "stop",
// which only scenarios use.
func pageCommands() []trace.CommandKind {
	return slices.DeleteFunc(valuesFrom(trace.CommandKill), func(kind trace.CommandKind) bool {
		return kind == trace.CommandStop
	})
}

// evaluateEach returns the values of JavaScript expressions, in which m is one of the page's
// modules. It runs them in Node.js, so the module must not need a document.
func evaluateEach[T any](t *testing.T, module string, expressions []string) (values []T) {
	t.Helper()
	node, dir := testenv.Node(t), t.TempDir()
	write := func(name, text string) {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for names, i := []string{module}, 0; i < len(names); i++ {
		source := read(t, names[i])
		write(names[i], source)
		for _, m := range imports.FindAllStringSubmatch(source, -1) {
			if name := path.Join(path.Dir(names[i]), m[1]); !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	write("package.json", `{"type":"module"}`)
	write("main.js", fmt.Sprintf("import * as m from \"./%s\";\nconsole.log(JSON.stringify([\n%s]));",
		module, strings.Join(expressions, ",\n")))
	cmd, stderr := exec.Command(node, "main.js"), new(strings.Builder)
	cmd.Dir, cmd.Stderr = dir, stderr
	out, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(out, &values)
	}
	if err != nil {
		t.Fatalf("running static/%s: %v\n%s", module, err, stderr)
	}
	return values
}

func TestThePageEncodesEveryCommandAsGoDecodesIt(t *testing.T) {
	testenv.Slow(t)
	const module = "commands/commands.js"
	var expressions []string
	for _, kind := range pageCommands() {
		expressions = append(expressions, fmt.Sprintf("m.isCommand(%q)", kind.String()))
	}
	known, tried := evaluateEach[bool](t, module, expressions), map[trace.CommandKind]bool{}
	for _, example := range commandExamples {
		tried[example.want.Kind] = true
	}
	for i, kind := range pageCommands() {
		if !known[i] {
			t.Errorf("the page cannot send the command %v: add it to COMMANDS in static/%s", kind,
				module)
		}
		if !tried[kind] {
			t.Errorf("the command %v has no example: add one to static/command_examples_test.go", kind)
		}
	}
	if t.Failed() {
		return
	}
	expressions = nil
	for _, example := range commandExamples {
		expressions = append(expressions,
			`Buffer.from(m.command(`+example.detail+`)).toString("base64")`)
	}
	for i, encoded := range evaluateEach[[]byte](t, module, expressions) {
		example := commandExamples[i]
		if got, err := trace.DecodeCommand(encoded); err != nil || !reflect.DeepEqual(got, example.want) {
			t.Errorf("static/%s encodes %s as %+.300v (%v), want %+.300v; its fields must be those "+
				"of commandFields in raft/trace/codec_header.go", module, example.detail, got, err,
				example.want)
		}
	}
}

func TestEveryCommandHasATranslatedToast(t *testing.T) {
	testenv.Slow(t)
	const module = "features/why/acknowledge.js"
	kinds := slices.DeleteFunc(pageCommands(), func(kind trace.CommandKind) bool {
		return kind == trace.CommandPropose || kind == trace.CommandRead // these have receipts
	})
	var expressions []string
	for _, kind := range kinds {
		expressions = append(expressions,
			fmt.Sprintf("m.acknowledge([{type: %q, node: 2, from: 1, to: 2}], [])", kind.String()))
	}
	toasts := evaluateEach[string](t, module, expressions)
	for i, toast := range toasts {
		if toast == "" {
			t.Errorf("the command %v has no toast: add one to static/%s", kinds[i], module)
		}
	}
	for _, toast := range translate(t, catalog(t), "de", toasts).Missing {
		t.Errorf("add a row for the toast %q to static/features/languages/texts/page.txt", toast)
	}
}

// The timeline names a branch after its first command. Unless viz/branch.go has a case for the
// command, that is its name and its server, which no search of the source finds.
func TestEveryCommandHasATranslatedBranchName(t *testing.T) {
	source, err := os.ReadFile("../viz/branch.go")
	_, wording, ok := strings.Cut(string(source), "\nfunc wording(")
	if err != nil || !ok {
		t.Fatalf("viz/branch.go has no function wording: %v", err)
	}
	wording, _, _ = strings.Cut(strings.ToLower(wording), "\n}\n")
	all := rows(t)
	for _, kind := range pageCommands() {
		name := kind.String()
		if !regexp.MustCompile(`\bcommand`+strings.ToLower(name)+`\b`).MatchString(wording) &&
			!slices.ContainsFunc(all, func(r row) bool {
				return r.english == name+" {1}" || r.english == name
			}) {
			t.Errorf("a branch that starts with the command %v has no translated name: add a row for "+
				"%q to static/features/languages/texts/page.txt, or a case to wording in viz/branch.go",
				kind, name+" {1}")
		}
	}
}

func TestEveryCommandHasAControl(t *testing.T) {
	sends := regexp.MustCompile(`type: [^,\n]*|(?:intent|node)\("\w+"`)
	var controls []string
	for _, source := range modules(t) {
		controls = append(controls, sends.FindAllString(source, -1)...)
	}
	all := strings.Join(controls, "\n")
	for _, kind := range pageCommands() {
		byGesture := kind == trace.CommandCut || kind == trace.CommandHeal // package viz sends these
		if !byGesture && !strings.Contains(all, `"`+kind.String()+`"`) {
			t.Errorf("no control sends the command %v: add a button to static/commands/actions.js or "+
				"static/panels/servers/link-menu.js, or a key to static/commands/keys.js", kind)
		}
	}
}

func TestTheTextsOfTheControlsAreTranslated(t *testing.T) {
	testenv.Slow(t)
	// A text starts with a capital letter, or in a template with a server's name.
	literal := regexp.MustCompile(`"([A-Z][a-z]* ?[a-z][^"\n]*)"|` +
		"`((?:[A-Z]|\\$\\{[^}]*\\} )[^`\n]*)`")
	placeholder := regexp.MustCompile(`S?\$\{[^}]*\}`)
	keyName := regexp.MustCompile(`^(Shift .|Esc|Enter|AltGraph)$`)
	var texts []string
	for _, module := range []string{"commands/actions.js", "commands/keys.js",
		"commands/snapshots.js", "panels/servers/link-menu.js"} {
		found := literal.FindAllStringSubmatch(jsComment.ReplaceAllString(read(t, module), ""), -1)
		if len(found) == 0 {
			t.Errorf("found no texts in static/%s", module)
		}
		for _, m := range found {
			texts = append(texts, placeholder.ReplaceAllString(m[1]+m[2], "S2"))
		}
	}
	texts = slices.DeleteFunc(texts, keyName.MatchString)
	for _, text := range translate(t, catalog(t), "de", texts).Missing {
		t.Errorf("add a row for the control's text %q to static/features/languages/texts/page.txt", text)
	}
}
