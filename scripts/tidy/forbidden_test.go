package tidy

import (
	"slices"
	"strings"
	"testing"
)

const ebiten = "github.com/hajimehoshi/ebiten/v2/..."

// prohibition forbids imports that the order of the layers would allow. Its lists are patterns,
// separated by spaces.
type prohibition struct {
	why      string
	packages string // the packages to which the rule applies
	except   string // those of them that are exempt
	ours     string // our packages that they may not import
	others   string // the standard and third-party packages that they may not import
	linked   bool   // whether indirect imports are forbidden too
}

var prohibitions = []prohibition{
	// The simulator and the explanations.
	{why: "programs that use only the core link nothing else of ours",
		packages: "raft",
		ours:     "internal/...", linked: true},
	{why: "a bug in an explanation must not be able to hide a violation",
		packages: "internal/lab/judge internal/lab/engine internal/lab/blame internal/lab/verdict",
		ours:     "internal/explain/...", linked: true},
	{why: "the lab's verdicts do not depend on explanations, which it links only through scripts",
		packages: "internal/lab/...",
		ours:     "internal/explain/..."},
	{why: "a statement follows from the assessment alone",
		packages: "internal/explain/status",
		ours:     "raft/trace internal/traces/... internal/explain/facts internal/explain/receipts"},
	{why: "only tests may use the simulator's own view of a run",
		packages: "scripts/... internal/testenv/...",
		except:   "internal/testenv/momenttest",
		ours:     "internal/testenv/statustest", linked: true},

	// The store and the library.
	{why: "a program that embeds a server or a client does not need the simulator",
		packages: "store server server/client server/hub",
		ours:     "raft/sim/...", linked: true},
	{why: "the store does not interpret what it stores",
		packages: "store internal/logstore/...",
		ours:     "raft/host raft/machine raft/trace", linked: true},
	{why: "a client does not contain a server or the web UI",
		packages: "server/client",
		ours:     "server server/internal/node/loop static", linked: true},
	{why: "a server does not contain the web UI",
		packages: "server",
		ours:     "server/client static", linked: true},
	{why: "a program that only serves needs neither the web UI nor the other commands",
		packages: "server/internal/cli/...",
		ours:     "static server/internal/tools/...", linked: true},
	{why: "any program can serve the web UI",
		packages: "static",
		ours:     "raft/... store/... server/... internal/..."},
	{why: "the server runs without a screen",
		packages: "server/...",
		others:   ebiten, linked: true},
	{why: "the programs contain no test helpers",
		packages: "server/cmd/... wasm/...",
		ours:     "internal/testenv/... server/internal/testenv/...",
		others:   "testing/... net/http/httptest", linked: true},

	// The web UI.
	{why: "the renderer, the lab and the course also run in the page, without a server",
		packages: "viz/... internal/lab/... internal/learn/...",
		ours:     "store/... internal/logstore/... server/... static"},
	{why: "what is displayed comes from events, whether they are simulated or live",
		packages: "viz/... wasm/stage internal/learn/goal",
		except:   "viz/cmd/viz",
		ours:     "raft/sim/... raft/host", linked: true},
	{why: "the renderer receives its events from a trace.Source",
		packages: "viz/...",
		others:   "net/..."},
	{why: "rendering goes from state to shapes to paint",
		packages: "viz/player viz/panel viz/internal/inspect viz/internal/narration",
		ours:     "viz/scene/... viz/draw/..."},
	{why: "painting sees only shapes",
		packages: "viz/draw/...",
		ours:     "raft/... internal/traces/... internal/explain/... internal/runs/... viz/player viz/panel"},
	{why: "pictures are tested without a screen",
		packages: "viz/...",
		except:   "viz viz/cmd/viz viz/draw/screen",
		others:   ebiten, linked: true},
	{why: "the page contains no server",
		packages: "wasm/...",
		ours:     "store/... internal/logstore/... server/...",
		others:   "net/http/... github.com/coder/websocket/...", linked: true},
	{why: "only the stage draws",
		packages: "wasm/...",
		except:   "wasm/stage",
		others:   ebiten, linked: true},
	{why: "only the WebAssembly programs call JavaScript",
		packages: "raft/... store/... server/... viz/... static scripts/... internal/logstore/... " +
			"internal/system/... internal/text/... internal/traces/... internal/explain/... internal/runs/...",
		others: "syscall/js"},

	// The lab.
	{why: "the lab's search also runs in the page",
		packages: "internal/lab/...",
		except:   "internal/lab/runner/... internal/lab/reference/...",
		others:   "os/... net/..."},
	{why: "only the runners use clocks and processes, so that verdicts do not depend on the machine",
		packages: "internal/lab/...",
		except:   "internal/lab/runner/...",
		ours:     "internal/system/childproc internal/lab/runner/...",
		others:   "time/... os/exec"},
	{why: "the lab's results are data, which other packages display",
		packages: "internal/lab/...",
		ours:     "viz/..."},
	{why: "the lab judges a program by its messages alone",
		packages: "internal/lab/judge",
		ours:     "raft/check internal/traces/... raft/host raft/sim internal/lab/variables", linked: true},
	{why: "the reference solution is only for testing the lab",
		packages: "server/cmd/... wasm/...",
		ours:     "internal/lab/reference/...", linked: true},
	{why: "this code is compiled into a user's program, outside our module",
		packages: "internal/lab/runner/mit/guest/...",
		ours:     "raft/... internal/..."},
}

func TestForbiddenImports(t *testing.T) {
	for _, rule := range prohibitions {
		packages, except := strings.Fields(rule.packages), strings.Fields(rule.except)
		ours, forbidden := strings.Fields(rule.ours), strings.Fields(rule.others)
		mustMatch(t, slices.Concat(packages, except, ours)...)
		for _, pattern := range ours {
			forbidden = append(forbidden, module+pattern)
		}
		for _, env := range platforms {
			for _, p := range list(t, env) {
				if !matches(p.name(), packages...) || matches(p.name(), except...) {
					continue
				}
				verb, used := "import", p.Imports
				if rule.linked {
					verb, used = "link", p.Deps
				}
				for _, path := range used {
					if matches(path, forbidden...) {
						t.Errorf("%s may not %s %s (%s): %s", p.name(), verb,
							strings.TrimPrefix(path, module), env[0], rule.why)
					}
				}
			}
		}
	}
}
