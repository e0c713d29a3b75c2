package answers

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

var content = os.DirFS("content")

var loadOnce = sync.OnceValues(Load)

// Loaded returns the content, which tests must not modify.
func Loaded(t *testing.T) *Content {
	t.Helper()
	c, err := loadOnce()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func translations(t *testing.T) Translations {
	t.Helper()
	all, err := ReadTranslations(os.DirFS("../../../"+TranslationsDir), "ask/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	return all
}

var hasWord = regexp.MustCompile(`[a-zA-Z]{2}`)

// checkTranslated prints the records that a file in the directory "ask" lacks, ready to be filled in.
func checkTranslated(t *testing.T, all Translations, file, name string, texts []string) {
	t.Helper()
	var records string
	for i, text := range texts {
		isNeeded := hasWord.MatchString(text) && slices.Index(texts, text) == i
		if isNeeded && (all["de"][text] == "" || all["zh"][text] == "") {
			records += fmt.Sprintf("\n%s-%d\n\ten: %s\n\tde: %s\n\tzh: %s", name, i+1, text,
				all["de"][text], all["zh"][text])
		}
	}
	if records != "" {
		t.Errorf("translate these records in %s/ask/%s, where an ID starts its line:%s",
			TranslationsDir, file, records)
	}
}

func TestAnswers(t *testing.T) {
	all := translations(t)
	for _, file := range files(content) {
		t.Run(filepath.Dir(file)+"/"+nameOf(file), func(t *testing.T) {
			a, err := loadAnswer(content, file)
			if err != nil {
				t.Fatal(err)
			}
			checkTranslated(t, all, a.Topic.Name+".txt", a.Name, a.Texts())
			checkLength(t, a)
			for _, r := range a.Runs {
				checkPlaybackTimes(t, r)
				checkPictures(t, a, r)
			}
			checkComparison(t, a)
			writeShots(t, a)
		})
	}
}

func TestTermsAreTranslated(t *testing.T) {
	terms, err := loadTerms(content)
	if err != nil {
		t.Fatal(err)
	}
	all := translations(t)
	for _, term := range terms {
		checkTranslated(t, all, termsFile, term.Anchor(), term.Texts())
	}
}

// The player of an answer skips nothing, so no step may be long.
func checkPlaybackTimes(t *testing.T, r *Run) {
	var times []raft.Time
	if r.OpensOnDiagram {
		times = append(times, r.Diagram.Start)
	}
	for _, step := range r.Steps {
		times = append(times, step.At)
	}
	p, err := playback.Open(r.URI, times...)
	if err != nil {
		t.Fatal(err)
	}
	for _, at := range times[1:] {
		if err := p.PlayTo(at); err != nil {
			t.Fatal(err)
		}
		frames, err := playback.UntilPaused(p)
		if took := raft.Time(len(frames)) * playback.Frame; err != nil || took > playback.MaxStepTime {
			t.Errorf("playing to the caption at %v takes %d s, which is too long: %v", at, took/raft.Second, err)
		}
	}
}

func checkLength(t *testing.T, a *Answer) {
	const maxSentenceWords, maxWords = 25, 95
	for _, sentence := range a.Sentences {
		if n := len(strings.Fields(sentence)); n > maxSentenceWords {
			t.Errorf("this sentence has %d words; split it: %s", n, sentence)
		}
	}
	if n := len(strings.Fields(strings.Join(a.Sentences, " "))); n > maxWords {
		t.Errorf("the answer has %d words, want at most %d", n, maxWords)
	}
}

func TestEveryTranslationIsUsed(t *testing.T) {
	testenv.Slow(t)
	c := Loaded(t)
	controls, err := ReadTranslations(os.DirFS("../../../"+TranslationsDir), "ask/page.txt")
	if err != nil {
		t.Fatal(err)
	}
	used := slices.Collect(maps.Keys(controls["de"]))
	for _, a := range c.Answers {
		used = append(used, a.Texts()...)
	}
	for _, term := range c.Terms {
		used = append(used, term.Texts()...)
	}
	for english := range translations(t)["de"] {
		if !slices.Contains(used, english) {
			t.Errorf("no answer or term has this text any more; delete its record: %s", english)
		}
	}
}
