package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cli/cmdflag"
	"github.com/raftarium/raftarium/server/internal/cli/console"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
	"github.com/raftarium/raftarium/server/internal/tools/admin/repair"
	"github.com/raftarium/raftarium/store"
)

// remedy is what the command line asks the doctor to do.
type remedy struct {
	asLearner bool
	moved     bool
	id        cmdflag.ID
	cluster   string
	timeout   time.Duration
	asJSON    bool
}

func doctorCommand() *cobra.Command {
	var r remedy
	cmd := &cobra.Command{
		Use:   "doctor DIR",
		Short: "Explain what is wrong with a server's data directory, and what to do",
		Long: console.Paragraphs("Explain what is wrong with a server's data directory, what that "+
			"means for the cluster, and what you can do. It reads the stores of all Raft groups. "+
			"Without --as-learner or --moved it changes nothing.",
			"--as-learner moves damaged files aside and creates an empty store for a new server, "+
				"which then replaces the damaged one. --moved confirms that the whole directory "+
				"was moved after its server had stopped, and that no other copy is in use. The "+
				"server then no longer assumes that it may have lost data.",
			"The exit status is the same as for 'raftarium wal verify'."),
		Example: `  raftarium doctor d2
  raftarium doctor d2 --as-learner --id 4
  raftarium doctor d2 --moved`,
		Args: oneArg("a data directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			// Ignore an id or a cluster from a settings file or the environment, because those are
			// shared with other commands, such as serve.
			if !r.asLearner && (r.id != 0 && settingSource(cmd, "id") == "" ||
				r.cluster != "" && settingSource(cmd, "cluster") == "") {
				return exit.Invalid(errors.New("--id and --cluster need --as-learner"))
			}
			if r.asLearner && r.moved {
				return exit.Invalid(errors.New("--as-learner and --moved cannot be used together"))
			}
			if r.timeout < 0 {
				return exit.Usagef("--timeout %v: must not be negative", r.timeout)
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
	f.StringVar(&r.cluster, "cluster", "", "`UUID` of the cluster, if it cannot be read from the "+
		"directory")
	f.DurationVar(&r.timeout, "timeout", 0, "how long reading the directory may take, in case "+
		"its disk hangs; 0 means no limit")
	jsonFlag(cmd, &r.asJSON)
	return cmd
}

// diagnosis is the verdict on a data directory and on the stores of its additional groups.
type diagnosis struct {
	*datadir.Report
	Groups []*datadir.Report `json:"groups,omitempty"`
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
	if d.Report, err = datadir.Verify(dir); err != nil {
		return err
	}
	for _, group := range datadir.GroupDirs(dir) {
		v, err := datadir.Verify(group)
		if errors.Is(err, logstore.ErrNoStore) {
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
	worst := d.Err()
	isDamaged := func(g *datadir.Report) bool { return g.Verdict == datadir.Damaged }
	switch {
	case !d.IsUsed() && !slices.ContainsFunc(d.Groups, (*datadir.Report).IsUsed) &&
		!datadir.IsReadOnly(d.Directory):
		explainUnused(out, d.Report)
	case d.Verdict != datadir.Damaged && slices.ContainsFunc(d.Groups, isDamaged):
		printReport(out, d.Report) // the explanation would claim that the server can start
	default:
		explain(out, d.Report)
	}
	for _, g := range d.Groups {
		if g.Verdict == datadir.Whole {
			continue
		}
		chapter(out, "The group "+filepath.Base(g.Directory), "Its store is %s, which affects the "+
			"whole server. For details:", g.Verdict)
		fmt.Fprintf(out, "    raftarium doctor %s\n", humanize.Shell(g.Directory))
		if worst == nil || g.Verdict == datadir.Damaged && exit.Status(worst) != exit.Violation {
			worst = g.Err()
		}
	}
	return worst
}

// confirmMove ends the doubt of every store in a directory that was moved.
func (d *diagnosis) confirmMove(out io.Writer) error {
	err := repair.ConfirmMove(out, d.Report)
	if d.InUse || d.Verdict == datadir.Damaged {
		return err
	}
	for _, g := range d.Groups {
		if g.Copied {
			err = errors.Join(err, repair.ConfirmMove(out, g))
		}
	}
	return err
}

// untilCaughtUp ends the sentences that say that a server is in doubt.
const untilCaughtUp = "until it has caught up with a leader it answers no reads, and its vote " +
	"counts only if every member votes for the same candidate."

// explain says what is wrong, what it means and what can be done.
func explain(out io.Writer, v *datadir.Report) {
	printReport(out, v)
	if datadir.IsReadOnly(v.Directory) {
		chapter(out, "What it means", "The disk is mounted read-only, so %s cannot start. Many "+
			"systems do this when a disk fails.", v.Name())
		chapter(out, "What you can do", "Check the system's log for disk errors, then mount the "+
			"disk writable.")
		return
	}
	defer explainMajority(out, v)
	if v.Copied && v.Verdict != datadir.Damaged {
		explainCopy(out, v)
		return
	}
	switch v.Verdict {
	case datadir.Whole:
		chapter(out, "What it means", "These files are in order, and %s can start on them. If "+
			"the other servers have newer data, %s gets it from the leader.", v.Name(), v.Name())
	case datadir.Spoilt:
		chapter(out, "What it means", "One of two copies of a file is damaged. %s can start with "+
			"the other copy. The disk may damage more files.", v.Name())
		chapter(out, "What you can do", "Start the server as usual: it replaces the damaged copy "+
			"later. Check the disk.")
	case datadir.Doubtful:
		chapter(out, "What it means", "The last record of the log is incomplete. Either power "+
			"was lost while it was being written, and then nothing was acknowledged and nothing "+
			"is lost. Or the file was damaged later, and then %s has lost data that it had "+
			"acknowledged. The file does not show which. So %s starts in doubt: %s",
			v.Name(), v.Name(), untilCaughtUp)
		chapter(out, "What you can do", "Start the server as usual: it catches up by itself.")
	case datadir.Damaged:
		explainDamage(out, v)
	}
}

// explainMajority says what can be done when no leader can be elected any more: the directory does
// not show that.
func explainMajority(out io.Writer, v *datadir.Report) {
	if v.Verdict == datadir.Damaged || v.Last == 0 || len(v.Config.Voters) < 2 {
		return
	}
	chapter(out, "If a majority is gone for good", "%d of the %d voters must run. If fewer are "+
		"left, and the others will never come back, begin a new cluster with the data of this "+
		"directory. What only the others had is lost.", len(v.Config.Voters)/2+1,
		len(v.Config.Voters))
	fmt.Fprintf(out, "    raftarium restore --from-node %s --data NEWDIR\n",
		humanize.Shell(v.Directory))
}

func explainDamage(out io.Writer, v *datadir.Report) {
	chapter(out, "What it means", "Data that %s had acknowledged is damaged: by the disk, by an "+
		"incomplete copy, or because somebody edited the files. %s refuses to start, because it "+
		"could help to elect a leader that lacks committed entries. Nothing was removed or "+
		"repaired.", v.Name(), capital(v.Name()))
	switch voters := len(v.Config.Voters); {
	case voters == 1:
		chapter(out, "For the cluster", "%s is its only voter, so no other server has the data "+
			"that is lost here.", capital(v.Name()))
		chapter(out, "What you can do", "Restore the whole directory from a backup, if there is "+
			"one. Everything written after the backup is lost. A new server cannot help, because "+
			"it would find nobody to copy the data from.")
		return
	case voters > 1:
		chapter(out, "For the cluster", "It works as long as %d of its %d voters run, and %s "+
			"does not run.", voters/2+1, voters, v.Name())
	default:
		chapter(out, "For the cluster", "It works as long as more than half of its voters run, "+
			"and %s does not run.", v.Name())
	}
	if v.Supervised() {
		chapter(out, "What you can do", "Wipe %s in the web UI of 'raftarium run', or with "+
			"POST /v1/admin/wipe {\"node\":%d}. A new server then replaces it.", v.Name(), v.Node)
		return
	}
	chapter(out, "What you can do", "Replace it with a new server, with an id that the cluster "+
		"has never used. The damaged files are kept in a folder. Do not restore an older copy of "+
		"the directory: it lacks what %s acknowledged later.", v.Name())
	fmt.Fprintf(out, "    raftarium doctor %s --as-learner --id ID",
		humanize.Shell(datadir.Root(v.Directory)))
	if v.Node == 0 {
		fmt.Fprint(out, " --cluster UUID")
	}
	fmt.Fprintln(out)
}

// refusal says why a directory is not begun anew; nil if it may be.
func (r *remedy) refusal(d *diagnosis) error {
	v := d.Report
	// A group with another server's id is left over from a replacement that was interrupted.
	groupUnusable := slices.ContainsFunc(d.Groups, func(g *datadir.Report) bool {
		return g.Verdict == datadir.Damaged || g.Node != v.Node
	})
	id := raft.NodeID(r.id)
	members := slices.Concat(v.Config.Voters, v.Config.Outgoing, v.Config.Learners)
	unfinished := id == v.Node && v.Boot == 0 // it was cut short, and is done again
	switch {
	case v.InUse:
		return fmt.Errorf("%v is running on %s; stop it first", v.Node, v.Directory)
	case datadir.Root(v.Directory) != v.Directory:
		return exit.Usagef("%s holds one group, but a server is replaced as a whole: name %s",
			v.Directory, datadir.Root(v.Directory))
	case v.Verdict != datadir.Damaged && !groupUnusable:
		return fmt.Errorf("%s is %s: %v can start on it and need not be replaced", v.Directory,
			v.Verdict, v.Node)
	case v.Supervised():
		return fmt.Errorf("%s belongs to 'raftarium run': wipe %v in its web UI, and a new "+
			"server replaces it", v.Directory, v.Node)
	case len(v.Config.Voters) == 1:
		return fmt.Errorf("%v is the only voter of its cluster: no other server has its data",
			v.Node)
	case id == 0:
		return exit.Invalid(errors.New("--id is missing: choose an id for the new server that " +
			"the cluster has never used"))
	case !unfinished && (id == v.Node || slices.Contains(members, id)):
		return exit.Usagef("--id %d: %v is already a server of the cluster; choose an id that it "+
			"has never used", uint32(id), id)
	}
	return nil
}

// replace puts the damaged files aside and begins an empty store for a new server.
func (r *remedy) replace(out io.Writer, d *diagnosis) error {
	if err := r.refusal(d); err != nil {
		return err
	}
	v := d.Report
	text := v.Cluster
	if v.Node == 0 {
		text = r.cluster
	}
	cluster, err := uuid.Parse(text)
	if err != nil {
		return exit.Usagef("--cluster %q is not a UUID; the directory no longer says which "+
			"cluster it belongs to, so name it", text)
	}
	id := raft.NodeID(r.id)
	aside, err := logstore.Renew(v.Directory, store.Identity{Cluster: cluster, Node: id},
		store.OS())
	if err == nil {
		err = datadir.MoveGroups(v.Directory, aside)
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
     If the cluster uses TLS, add --tls-ca; with client certificates, also --tls-cert
     and --tls-key.
  3. Then you can delete %s.
`, v.Directory, id, cluster, aside, id, id, id, humanize.Shell(v.Directory),
		gone, id, old, id, aside)
	return nil
}
