package tidy

// This file finds forgotten steps of the recipes that CONTRIBUTING.md lists, by searching the source.
// It has the steps that the compiler and the packages' own tests cannot see, and those whose real
// tests are too slow for 'make quick'. recipe_steps_test.go lists them.

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// recipe describes one kind of addition.
type recipe struct {
	what string // such as "the command"
	// files is a glob pattern, and declaration is a regular expression that matches each addition in
	// those files. Its first group is the addition's name, and the optional second one its number.
	files, declaration string
	steps              []step
}

// step is a place that must mention each addition.
type step struct {
	files  string   // glob patterns, separated by spaces
	within []string // if set, only these top-level functions or variables are searched
	// want is a regular expression, in which NAME and NUMBER stand for those of the addition.
	want   string
	do     string   // the instruction for the error message, which names the file
	after  int      // if set, the step applies only to higher numbers
	except []string // the names to which the step does not apply
}

// sourceOf returns the text of the files that match some glob patterns, without tests and without the
// lines of Go that are only a comment.
func sourceOf(t *testing.T, patterns string) string {
	t.Helper()
	var names []string
	for pattern := range strings.FieldsSeq(patterns) {
		matches, err := filepath.Glob("../../" + pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("no file matches %s: %v", pattern, err)
		}
		names = append(names, matches...)
	}
	var all strings.Builder
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			if !strings.HasSuffix(name, ".go") || !strings.HasPrefix(strings.TrimSpace(line), "//") {
				all.WriteString(line)
			}
		}
	}
	return all.String()
}

// text returns the part of the checkout that the step searches.
func (s *step) text(t *testing.T) string {
	t.Helper()
	source := sourceOf(t, s.files)
	if s.within == nil {
		return source
	}
	var parts string
	for _, name := range s.within {
		declaration := regexp.MustCompile(`(?ms)^(func (\([^)]*\) )?|var )` + name + `\b.*?^}$`)
		part := declaration.FindString(source)
		if part == "" {
			t.Fatalf("%s does not declare %s any more; update recipe_steps_test.go", s.files, name)
		}
		parts += part
	}
	return parts
}

// isDone reports whether text has what the step wants for an addition, or the step does not apply.
func (s *step) isDone(text, name, number string) bool {
	n, _ := strconv.Atoi(number) // 0 if the addition has no number
	if slices.Contains(s.except, name) || s.after > 0 && n <= s.after {
		return true
	}
	want := strings.NewReplacer("NAME", regexp.QuoteMeta(name), "NUMBER", number).Replace(s.want)
	return regexp.MustCompile(want).MatchString(text)
}

func TestNoStepOfARecipeIsMissing(t *testing.T) {
	for _, r := range recipes {
		additions := regexp.MustCompile(r.declaration).FindAllStringSubmatch(sourceOf(t, r.files), -1)
		if len(additions) == 0 {
			t.Errorf("nothing in %s matches %s; update recipe_steps_test.go", r.files, r.declaration)
		}
		for _, s := range r.steps {
			text := s.text(t)
			for _, m := range additions {
				if name, number := m[1], strings.Join(m[2:], ""); !s.isDone(text, name, number) {
					t.Errorf("%s %s lacks a step of its recipe (see CONTRIBUTING.md): %s", r.what, name,
						strings.ReplaceAll(s.do, "NUMBER", number))
				}
			}
		}
	}
}
