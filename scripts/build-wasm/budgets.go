package main

// This file assigns the page's files to downloads, and checks their compressed sizes.

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// budget limits the total size of the files of one download.
type budget struct {
	name     string
	maxBytes int // the maximum total size with Brotli, in bytes
}

// maxFeatureBytes is the default limit for a feature that is fetched on demand.
const maxFeatureBytes = 1_500_000

var firstLoad = budget{"the first load", 3_400_000}

// askTranslation matches the folder of a translation of Ask. A visitor reads only one of them.
var askTranslation = regexp.MustCompile(`^` + askDir + `/\w\w/`)

// budgetOf returns the budget that applies to a file. The name is relative to static. A file
// counts towards the first load unless it is known to be fetched on demand.
func budgetOf(name string) budget {
	switch base := path.Base(name); {
	case isEtcd(base):
		return budget{"etcd's engine", 2_000_000}
	case isScriptProgram(base):
		return budget{"the runner of scripts", 2_000_000}
	case isDiagramsProgram(base):
		return budget{"printed sequence diagrams", maxFeatureBytes}
	case countsForLab(name):
		return budget{"the lab with its editor", 2_800_000}
	case hasAnyPrefix(name, "dist/kit-", "features/kit/"):
		return budget{"the kit", maxFeatureBytes}
	case hasAnyPrefix(name, "dist/film-", "features/film/"):
		return budget{"the film encoder", maxFeatureBytes}
	case askTranslation.MatchString(name):
		return budget{"Ask, in " + path.Base(askTranslation.FindString(name)), maxFeatureBytes}
	case hasAnyPrefix(name, askDir+"/", "features/ask/", "dist/"+askLinksName):
		return budget{"Ask, with all answers", maxFeatureBytes}
	case hasAnyPrefix(name, "features/", earlierDir+"/", textsDir+"/"),
		hasAnyPrefix(name, "dist/course", "dist/beside-"),
		slices.Contains([]string{scenariosName, printoutsName, museumName, startersName,
			scriptsName, "go-code.json"}, base):
		return budget{"all other features together", maxFeatureBytes}
	}
	return firstLoad
}

// downloadSizes has the size of each download with Brotli, in bytes.
type downloadSizes map[budget]int

// budgets returns the budgets of the measured downloads, sorted by name.
func (s downloadSizes) budgets() []budget {
	byName := func(a, b budget) int { return strings.Compare(a.name, b.name) }
	return slices.SortedFunc(maps.Keys(s), byName)
}

func (s downloadSizes) print() {
	for _, b := range s.budgets() {
		fmt.Printf("%-30s %9d bytes with Brotli, of a budget of %d\n", b.name, s[b], b.maxBytes)
	}
}

// check returns an error for each download that exceeds its budget.
func (s downloadSizes) check() (err error) {
	for _, b := range s.budgets() {
		if excess := s[b] - b.maxBytes; excess > 0 {
			err = errors.Join(err, fmt.Errorf("%s: %d bytes over the budget; shrink the files "+
				"that scripts/build-wasm/budgets.go counts towards it", b.name, excess))
		}
	}
	return err
}

// measureFirstLoad returns the size of the first load. It compresses only the files of that
// download, and writes nothing into the page.
func measureFirstLoad(root, cache string) (downloadSizes, error) {
	sizes := downloadSizes{}
	err := walkPage(root, func(name string, body []byte) (err error) {
		if budgetOf(name) != firstLoad {
			return nil
		}
		if len(body) >= smallest {
			body, err = compressed(body, packers[0], cache)
		}
		sizes[firstLoad] += len(body)
		return err
	})
	return sizes, err
}
