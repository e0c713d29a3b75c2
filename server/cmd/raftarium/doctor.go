package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// remedy is what the command line asks the doctor to do.
type remedy struct {
	asLearner bool
	moved     bool
	id        nodeID
	cluster   string
	timeout   time.Duration
	asJSON    bool
}

func doctorCommand() *cobra.Command {
	var r remedy
	cmd := &cobra.Command{
		Use:   "doctor DIR",
		Short: "Explain what is wrong with a server's data directory, and what to do",
		Long: paragraphs("Explain what is wrong with a server's data directory, what that means "+
			"for the cluster, and what you can do. It reads the stores of all Raft groups. "+
			"Without --as-learner or --moved it changes nothing.",
			"--as-learner moves damaged files aside and makes an empty store for a new server, "+
				"which then replaces the damaged one. --moved confirms that the whole directory "+
				"was moved after its server had stopped, and that no other copy is in use. The "+
				"server then starts without doubt.",
			"The exit status is that of 'raftarium wal verify'."),
		Example: `  raftarium doctor d2
  raftarium doctor d2 --as-learner --id 4
  raftarium doctor d2 --moved`,
		Args: oneArg("a data directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !r.asLearner && (r.id != 0 || r.cluster != "") {
				return usage(errors.New("--id and --cluster need --as-learner"))
			}
			if r.asLearner && r.moved {
				return usage(errors.New("--as-learner and --moved cannot be used together"))
			}
			if r.timeout < 0 {
				return usagef("--timeout %v: must not be negative", r.timeout)
			}
			return r.run(cmd.OutOrStdout(), args[0])
		},
	}
	f := cmd.Flags()
	f.BoolVar(&r.asLearner, "as-learner", false, "replace the damaged store by an empty one for "+
		"a new server")
	f.BoolVar(&r.moved, "moved", false, "confirm that the whole directory was moved and no other "+
		"copy is in use")
	f.Var(&r.id, "id", "`id` of the new server; one that the cluster has never used")
	f.StringVar(&r.cluster, "cluster", "", "`UUID` of the cluster, when the directory has lost it")
	f.DurationVar(&r.timeout, "timeout", 0, "how long reading the directory may take, in case "+
		"its disk hangs; 0 means no limit")
	jsonFlag(cmd, &r.asJSON)
	return cmd
}

// diagnosis is the verdict on a data directory and on the stores of its additional groups.
type diagnosis struct {
	*verdict
	Groups []*verdict `json:"groups,omitempty"`
}

func (r *remedy) run(out io.Writer, dir string) error {
	text := out
	if r.asJSON {
		text = io.Discard
	}
	d, err := r.diagnose(dir)
	switch {
	case err != nil:
		return explainEmpty(text, dir, err)
	case r.asLearner:
		err = r.replace(text, d)
	case r.moved:
		err = d.confirmMove(text)
	default:
		err = d.explainAll(text)
	}
	if !r.asJSON {
		return err
	}
	if err == nil && (r.asLearner || r.moved) { // print the state after the remedy
		if d, err = r.diagnose(dir); err != nil {
			return err
		}
	}
	return cmp.Or(printJSON(out, d), err)
}

// diagnose verifies all stores of a data directory. A read from a hung disk cannot be cancelled, so
// at the timeout it is abandoned.
func (r *remedy) diagnose(dir string) (*diagnosis, error) {
	var timeout <-chan time.Time
	if r.timeout > 0 {
		timeout = time.After(r.timeout)
	}
	d, done := &diagnosis{}, make(chan error, 1)
	go func() { done <- d.read(dir) }()
	select {
	case err := <-done:
		return d, err
	case <-timeout:
		return nil, fmt.Errorf("reading %s took more than %v: check whether its disk responds, or "+
			"raise --timeout", dir, r.timeout)
	}
}

func (d *diagnosis) read(dir string) (err error) {
	if d.verdict, err = verify(dir); err != nil {
		return err
	}
	for _, group := range otherGroups(dir) {
		v, err := verify(group)
		if errors.Is(err, store.ErrNoStore) {
			continue // the server creates it again
		}
		if err != nil {
			return err
		}
		d.Groups = append(d.Groups, v)
	}
	return nil
}

// explainAll explains the first group's store and lists the others that are not whole. It returns
// the error of the worst verdict.
func (d *diagnosis) explainAll(out io.Writer) error {
	worst := d.err()
	isDamaged := func(g *verdict) bool { return g.Verdict == damaged }
	if d.Verdict != damaged && slices.ContainsFunc(d.Groups, isDamaged) {
		d.write(out) // the explanation would claim that the server can start
	} else {
		d.explain(out)
	}
	for _, g := range d.Groups {
		if g.Verdict == whole {
			continue
		}
		chapter(out, "The group "+filepath.Base(g.Directory), "Its store is %s, which affects the "+
			"whole server. For details:", g.Verdict)
		fmt.Fprintf(out, "    raftarium doctor %s\n", shellWord(g.Directory))
		if worst == nil || g.Verdict == damaged && statusOf(worst) != exitViolation {
			worst = g.err()
		}
	}
	return worst
}

// confirmMove ends the doubt of every store in a directory that was moved.
func (d *diagnosis) confirmMove(out io.Writer) error {
	err := d.moved(out)
	if d.InUse || d.Verdict == damaged {
		return err
	}
	for _, g := range d.Groups {
		if g.Copied {
			err = errors.Join(err, g.moved(out))
		}
	}
	return err
}

// untilCaughtUp ends the sentences that say that a server is in doubt.
const untilCaughtUp = "until it has caught up with a leader it answers no reads, and its vote " +
	"counts only if every member votes for the same candidate."

// explain says what is wrong, what it means and what can be done.
func (v *verdict) explain(out io.Writer) {
	v.write(out)
	if readOnly(v.Directory) {
		chapter(out, "What it means", "The disk is mounted read-only, so %s cannot start. Many "+
			"systems do this when a disk fails.", v.name())
		chapter(out, "What you can do", "Check the system's log for disk errors, then mount the "+
			"disk writable.")
		return
	}
	defer v.explainMajority(out)
	if v.Copied && v.Verdict != damaged {
		v.explainCopy(out)
		return
	}
	switch v.Verdict {
	case whole:
		if v.Term == 0 && v.Last == 0 {
			chapter(out, "What it means", "%s has not saved anything here yet. Like every new "+
				"server it starts in doubt, until it has reached every member or has caught up "+
				"with a leader.", v.name())
			return
		}
		chapter(out, "What it means", "These files are in order, and %s can start on them. If "+
			"the other servers have newer data, %s gets it from the leader.", v.name(), v.name())
	case spoilt:
		chapter(out, "What it means", "One of two copies of a file is damaged. %s can start with "+
			"the other copy. The disk may damage more files.", v.name())
		chapter(out, "What you can do", "Start the server as usual: it replaces the damaged copy "+
			"later. Check the disk.")
	case doubtful:
		chapter(out, "What it means", "The last record of the log is incomplete. Either power "+
			"was lost while it was being written, and then nothing was acknowledged and nothing "+
			"is lost. Or the file was damaged later, and then %s has lost data that it had "+
			"acknowledged. The file does not show which. So %s starts in doubt: %s",
			v.name(), v.name(),
			untilCaughtUp)
		chapter(out, "What you can do", "Start the server as usual: it catches up by itself.")
	case damaged:
		v.explainDamage(out)
	}
}

// explainMajority says what can be done when no leader can be elected any more: the directory does
// not show that.
func (v *verdict) explainMajority(out io.Writer) {
	if v.Verdict == damaged || v.Last == 0 || len(v.known.Voters) < 2 {
		return
	}
	chapter(out, "If a majority is gone for good", "%d of the %d voters must run. If fewer are "+
		"left, and the others will never come back, begin a new cluster with the data of this "+
		"directory. What only the others had is lost.", len(v.known.Voters)/2+1,
		len(v.known.Voters))
	fmt.Fprintf(out, "    raftarium restore --from-node %s --data NEWDIR\n", v.Directory)
}

func (v *verdict) explainDamage(out io.Writer) {
	chapter(out, "What it means", "Data that %s had acknowledged is damaged: by the disk, by an "+
		"incomplete copy, or because somebody edited the files. %s refuses to start, because it "+
		"could help to elect a leader that lacks committed entries. Nothing was removed or "+
		"repaired.", v.name(), capital(v.name()))
	switch voters := len(v.known.Voters); {
	case voters == 1:
		chapter(out, "For the cluster", "%s is its only voter, so no other server has the data "+
			"that is lost here.", capital(v.name()))
		chapter(out, "What you can do", "Restore the whole directory from a backup, if there is "+
			"one. Everything written after the backup is lost. A new server cannot help, because "+
			"it would find nobody to copy the data from.")
		return
	case voters > 1:
		chapter(out, "For the cluster", "It works as long as %d of its %d voters run, and %s "+
			"does not run.", voters/2+1, voters, v.name())
	default:
		chapter(out, "For the cluster", "It works as long as more than half of its voters run, "+
			"and %s does not run.", v.name())
	}
	if v.supervised() {
		chapter(out, "What you can do", "Wipe %s in the page of 'raftarium run', or with POST "+
			"/v1/admin/wipe {\"node\":%d}. A new server then replaces it.", v.name(), v.Node)
		return
	}
	chapter(out, "What you can do", "Replace it with a new server, with an id that the cluster "+
		"has never used. The damaged files are kept in a folder. Do not restore an older copy of "+
		"the directory: it lacks what %s acknowledged later.", v.name())
	fmt.Fprintf(out, "    raftarium doctor %s --as-learner --id ID", serverOf(v.Directory))
	if v.Node == 0 {
		fmt.Fprint(out, " --cluster UUID")
	}
	fmt.Fprintln(out)
}

// supervised reports whether 'raftarium run' looks after the directory.
func (v *verdict) supervised() bool {
	dir, err := filepath.Abs(serverOf(v.Directory))
	if err == nil {
		_, err = os.Stat(filepath.Join(filepath.Dir(dir), "cluster.json"))
	}
	return err == nil
}

// refusal says why a directory is not begun anew; nil if it may be.
func (r *remedy) refusal(d *diagnosis) error {
	v := d.verdict
	// A group with another server's id is left over from a replacement that was interrupted.
	groupUnusable := slices.ContainsFunc(d.Groups, func(g *verdict) bool {
		return g.Verdict == damaged || g.Node != v.Node
	})
	id := raft.NodeID(r.id)
	members := slices.Concat(v.known.Voters, v.known.Outgoing, v.known.Learners)
	unfinished := id == v.Node && v.boot == 0 // it was cut short, and is done again
	switch {
	case v.InUse:
		return fmt.Errorf("%v is running on %s; stop it first", v.Node, v.Directory)
	case serverOf(v.Directory) != v.Directory:
		return usagef("%s holds one group, but a server is replaced as a whole: name %s",
			v.Directory, serverOf(v.Directory))
	case v.Verdict != damaged && !groupUnusable:
		return fmt.Errorf("%s is %s: %v can start on it and need not be replaced", v.Directory,
			v.Verdict, v.Node)
	case v.supervised():
		return fmt.Errorf("%s belongs to 'raftarium run': wipe %v in its page, and a new server "+
			"replaces it", v.Directory, v.Node)
	case len(v.known.Voters) == 1:
		return fmt.Errorf("%v is the only voter of its cluster: no other server has its data",
			v.Node)
	case id == 0:
		return usage(errors.New("--id is missing: choose an id for the new server that the " +
			"cluster has never used"))
	case !unfinished && (id == v.Node || slices.Contains(members, id)):
		return usagef("--id %d: %v is already a server of the cluster; choose an id that it has "+
			"never used", uint32(id), id)
	}
	return nil
}

// replace puts the damaged files aside and begins an empty store for a new server.
func (r *remedy) replace(out io.Writer, d *diagnosis) error {
	if err := r.refusal(d); err != nil {
		return err
	}
	v := d.verdict
	text := v.Cluster
	if v.Node == 0 {
		text = r.cluster
	}
	cluster, err := uuid.Parse(text)
	if err != nil {
		return usagef("--cluster %q is not a UUID; the directory no longer says which cluster it "+
			"belongs to, so name it", text)
	}
	id := raft.NodeID(r.id)
	aside, err := store.Renew(v.Directory, store.Identity{Cluster: cluster, Node: id}, store.OS())
	if err == nil {
		err = moveGroups(v.Directory, aside)
	}
	if err != nil {
		return err
	}
	old, gone := "OLD", "the old one"
	if v.Node != 0 && v.Node != id {
		old, gone = fmt.Sprint(uint32(v.Node)), v.Node.String()
	}
	fmt.Fprintf(out, `%s now holds an empty store for %v, a new server of cluster %s.
The old files are in %s.

Next:
  1. Start %v like the old server, but with
       --id %d --joined %d=HOST:PORT --data %s
  2. Let it replace %s. The command ends when %v has caught up and votes:
       raftarium members replace %s %d=HOST:PORT --endpoints HOST:PORT --token-file token
  3. Then you can delete %s.
`, v.Directory, id, cluster, aside, id, id, id, v.Directory, gone, id, old, id, aside)
	return nil
}
