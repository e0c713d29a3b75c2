package backup

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// Checked is a backup that has passed Check. Its source must allow a second read.
type Checked struct {
	Name   string // the file's name, for messages
	Source Source
	Groups []*Summary
}

// Part is the backup of one group in a Plan.
type Part struct {
	*Summary
	Name string // the group's name in the new cluster
	From *Checked
	// BumpedIndex is the new index of the group's snapshot, which its entries follow. It is 0 if
	// the group keeps its indexes. See Plan.BumpIndex.
	BumpedIndex raft.Index
}

// Plan lists the groups that a restore creates, and where their data comes from.
type Plan struct {
	Parts []Part // one for each group: the first group, then the others by name
	// Superseded are copies of groups that are not used, because another input has a newer one.
	Superseded []Part
	// Missing lists the groups that the old cluster is known to have had but that no input
	// contains.
	Missing []string
}

// NewPlan combines backups of one cluster, given in any order. If they contain only one group, it
// becomes the first group of the new cluster.
//
// Backups from release 0.2 record their group's UUID but not its name. The UUID is a hash of
// the name, so NewPlan can test candidate names: those listed in the first group, those in hints,
// and substrings of the file name.
func NewPlan(inputs []*Checked, hints []string) (*Plan, error) {
	var parts []Part
	for _, in := range inputs {
		for _, s := range in.Groups {
			parts = append(parts, Part{Summary: s, From: in})
		}
	}

	for _, p := range parts {
		hints = slices.Concat(hints, p.listed)
	}
	first := findFirst(parts, hints)
	if first == nil {
		return nil, fmt.Errorf("none of the files holds the first group of the cluster: name its " +
			"backup too, or restore each file as a cluster of its own")
	}

	plan := &Plan{}
	for _, p := range parts {
		p.Name = p.nameIn(first.Cluster, hints)
		if p.Name == "" {
			return nil, wrongClusterError(&p, first)
		}
		plan.add(p)
	}

	slices.SortFunc(plan.Parts, func(a, b Part) int { return compareGroups(a.Name, b.Name) })
	plan.Expect(plan.Parts[0].listed)
	return plan, nil
}

// Expect adds to Missing each of the named groups that has no data in the plan.
func (plan *Plan) Expect(names []string) {
	for _, name := range names {
		i := plan.index(name)
		if (i < 0 || plan.Parts[i].Last == 0) && !slices.Contains(plan.Missing, name) {
			plan.Missing = append(plan.Missing, name)
		}
	}
}

// compareGroups orders names alphabetically, with the first group first.
func compareGroups(a, b string) int {
	key := func(name string) string {
		if name == wire.FirstGroup {
			return ""
		}
		return name
	}
	return strings.Compare(key(a), key(b))
}

// findFirst identifies the cluster's first group. Every other group's UUID is derived from the
// first group's UUID, so findFirst tries each part as the first group and returns the candidate
// that explains the most UUIDs. It returns nil if no part can be a first group.
func findFirst(parts []Part, hints []string) (first *Part) {
	if !slices.ContainsFunc(parts, func(p Part) bool { return p.Cluster != parts[0].Cluster }) {
		return &parts[0]
	}
	best := 0
	for i, candidate := range parts {
		if candidate.Group != "" && candidate.Group != wire.FirstGroup {
			continue
		}
		members := 0
		for _, p := range parts {
			if p.nameIn(candidate.Cluster, hints) != "" {
				members++
			}
		}
		if members > best {
			first, best = &parts[i], members
		}
	}
	return first
}

// nameIn returns the name that the part's group has in a cluster, or "" if it is not known to
// belong to that cluster.
func (p *Part) nameIn(cluster uuid.UUID, hints []string) string {
	candidates := []string{wire.FirstGroup, p.Group}
	if p.Group == "" {
		file := strings.ToLower(filepath.Base(p.From.Name))
		candidates = slices.Concat(candidates, hints, substrings(file, catalog.MaxName))
	}
	for _, name := range candidates {
		if catalog.ID(cluster, name) == p.Cluster && catalog.CheckName(name) == nil {
			return name
		}
	}
	return ""
}

// substrings returns all substrings of text that have at most limit bytes.
func substrings(text string, limit int) (all []string) {
	for from := range len(text) {
		for to := from + 1; to <= min(from+limit, len(text)); to++ {
			all = append(all, text[from:to])
		}
	}
	return all
}

// wrongClusterError returns the error for a part p that does not belong to the same cluster as the
// first group.
func wrongClusterError(p, first *Part) error {
	const text = "%s and %s are backups of different clusters, which cannot be restored as one"
	if p.Group != "" {
		return fmt.Errorf(text, first.From.Name, p.From.Name)
	}
	return fmt.Errorf(text+"; if they are groups of one cluster, include the backup of its first "+
		"group, and name the others with --groups", first.From.Name, p.From.Name)
}

// add adds a part. Of two copies of a group it keeps the one with the higher index.
func (plan *Plan) add(p Part) {
	i := plan.index(p.Name)
	if i < 0 {
		plan.Parts = append(plan.Parts, p)
		return
	}
	if p.Last > plan.Parts[i].Last {
		p, plan.Parts[i] = plan.Parts[i], p
	}
	plan.Superseded = append(plan.Superseded, p)
}

func (plan *Plan) index(name string) int {
	return slices.IndexFunc(plan.Parts, func(p Part) bool { return p.Name == name })
}

// Others returns the names of all groups except the first.
func (plan *Plan) Others() (names []string) {
	for _, p := range plan.Parts[1:] {
		names = append(names, p.Name)
	}
	return names
}
