package levels

// This file assembles the starters and solutions from the sections of the files in code/.

import (
	_ "embed"
	"regexp"
	"strconv"
	"strings"
)

var (
	//go:embed code/solution.js
	solutionFile string
	//go:embed code/placeholders.js
	placeholderFile string
	//go:embed code/optional-solutions.js
	optionalSolutionFile string
	//go:embed code/optional-placeholders.js
	optionalPlaceholderFile string

	// The sections by level. Section 0 of the solution is the given code.
	solutions    = withOptional(sectionsOf(solutionFile), optionalSolutionFile)
	placeholders = withOptional(sectionsOf(placeholderFile), optionalPlaceholderFile)
)

// heading matches the line that starts a section.
var heading = regexp.MustCompile(`(?i)^\s*//\s*Level\s+(\d+)\s*:`)

// levelOfLines returns the level of the section that each line belongs to, or 0 for the given code.
func levelOfLines(lines []string) []int {
	numbers, current := make([]int, len(lines)), 0
	for i, line := range lines {
		if m := heading.FindStringSubmatch(line); m != nil {
			current, _ = strconv.Atoi(m[1])
		}
		numbers[i] = current
	}
	return numbers
}

// sectionsOf splits a file into sections, each of which ends with one newline. The
// closing brace of the class belongs to none.
func sectionsOf(file string) map[int]string {
	file = strings.TrimRight(strings.ReplaceAll(file, "\r\n", "\n"), " \n")
	lines := strings.SplitAfter(strings.TrimSuffix(file, "}"), "\n")
	sections := map[int]string{}
	for i, number := range levelOfLines(lines) {
		sections[number] += lines[i]
	}
	for number, text := range sections {
		sections[number] = strings.TrimRight(text, "\n") + "\n"
	}
	return sections
}

// withOptional adds the sections of the optional levels in a file to those of the required ones.
func withOptional(sections map[int]string, file string) map[int]string {
	for number, text := range sectionsOf(file) {
		if number > required {
			sections[number] = text
		}
	}
	return sections
}

// Starter returns the file in which the earlier levels are solved, and this level is not.
func (l Level) Starter() string {
	if l.ID == final.ID {
		return l.Solution()
	}
	return l.file(l.Number - 1)
}

// Solution returns the file in which this level and the earlier ones are solved.
func (l Level) Solution() string { return l.file(l.reach()) }

// Section returns the level's section of its solution. It is empty for the last test.
func (l Level) Section() string {
	if l.ID == final.ID {
		return ""
	}
	return solutions[l.Number]
}

// Addition returns the section that an optional level adds to the visitor's file, before the
// closing brace of the class. It is empty for other levels.
func (l Level) Addition() string {
	if !l.Optional {
		return ""
	}
	return placeholders[l.Number]
}

// file returns the level's file with our solutions up to the level solved.
func (l Level) file(solved int) string {
	var sections []string
	for number := range max(required, l.Number) + 1 {
		if number > required && number != l.Number {
			continue // the optional levels do not depend on each other
		}
		if number <= solved {
			sections = append(sections, solutions[number])
		} else {
			sections = append(sections, placeholders[number])
		}
	}
	return strings.Join(sections, "\n") + "}\n"
}
