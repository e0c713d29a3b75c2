// Package condition declares the kinds of problem that a live cluster can have, such as a stuck
// disk. Each kind is declared once, in kinds.go, with its rank, its effect on the promise of fault
// tolerance, its wording, and its row in the history. The other packages read that table.
//
// The web UI's headline names the worst condition, with the exceptions that
// docs/observing.md#conditions lists.
//
// # Adding a kind
//
//  1. Declare the kind in internal/explain/condition/kinds.go. Its position among the constants is
//     its rank. Its entry in the table has its wording, says whether a promise of fault tolerance
//     may rely on the server, and describes its row in the history.
//  2. Detect it. If a server can tell by itself, return an observation.Problem of that kind from
//     processProblems in server/reload.go, or for one group from Readiness in
//     server/internal/node/api/status.go. The report, the headline, the stage and the history need
//     no further code. If it takes the reports of several servers, derive it in
//     internal/explain/assessment/condition.go, and record it in
//     internal/explain/observation/finding.go.
//  3. Translate it in statements.txt and episodes.txt (see static/EXTENDING.md), and list it in
//     docs/observing.md.
//  4. In internal/testenv/statustest, add a fault to blind.go, report it in blind_monitor.go, and
//     check it in check_health.go.
//
// For etcd, detect the condition in server/internal/tools/attach/etcd/inference, and list it in
// docs/etcd.md. In kinds.go, set the kind's Inferred wording where the usual wording would not be
// true. Instead of step 4, record an incident, as
// server/internal/tools/attach/testdata/incidents/README.md describes.
package condition
