// Package labtexts lets tests translate the lab's texts as the page does. It needs Node.js and a
// checkout of the repository.
package labtexts

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/internal/testenv"
)

const script = `
import { readdirSync, readFileSync } from "node:fs";
import { LabPhrases } from "./lab-phrases.js";
import { Phrases, rowsOf } from "./phrases.js";

const { language, texts } = JSON.parse(readFileSync(0, "utf8"));
const rowsIn = dir => rowsOf(readdirSync(dir).filter(name => name.endsWith(".txt"))
	.map(name => readFileSync(dir + "/" + name, "utf8")).join("\n"), language);
const page = new Phrases(rowsIn("texts")), missing = new Set();
const lab = new LabPhrases(rowsIn("texts/lab"), sentence => {
	page.missing.clear();
	const text = page.say(sentence);
	if (page.missing.size > 0) missing.add(sentence);
	return text;
});
const translated = texts.map(text => lab.say(text));
process.stdout.write(JSON.stringify({ translated, missing: [...missing] }));`

// Translate returns the texts in a language, and the sentences in them that have no translation.
func Translate(t testing.TB, language string, texts []string) (translated, missing []string) {
	t.Helper()
	node, dir := testenv.Node(t), t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("translating the lab's texts: %v", err)
		}
	}

	root, err := os.Getwd()
	must(err)
	const languages = "static/features/languages"
	for ; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, languages)); err == nil {
			break
		}
	}

	must(os.CopyFS(dir, os.DirFS(filepath.Join(root, languages))))
	must(os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type":"module"}`), 0o644))

	in, err := json.Marshal(map[string]any{"language": language, "texts": texts})
	must(err)
	cmd := exec.Command(node, "--input-type=module", "-e", script)
	cmd.Dir, cmd.Stdin, cmd.Stderr = dir, bytes.NewReader(in), os.Stderr
	body, err := cmd.Output()
	must(err)

	var out struct{ Translated, Missing []string }
	must(json.Unmarshal(body, &out))
	return out.Translated, out.Missing
}

// Of returns the texts of a verdict that the page translates.
func Of(v *verdict.Verdict) []string {
	texts := []string{v.Title}
	if v.Rule != "" {
		texts = append(texts, v.Rule)
	}
	for _, step := range v.Story {
		texts = append(texts, step.Text)
		for _, line := range step.Lines {
			if line.Effect != "" {
				texts = append(texts, strings.ReplaceAll(line.Effect, " -> ", " → "))
			}
		}
	}
	return texts
}

// Check fails the test for each sentence of the texts that has no translation. Every row of the
// translation table has all languages, so checking one language is enough.
func Check(t testing.TB, texts []string) {
	t.Helper()
	_, missing := Translate(t, "de", texts)
	for _, sentence := range missing {
		t.Errorf("static/features/languages/texts/lab has no row for %q", sentence)
	}
}
