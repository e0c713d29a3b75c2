package statustest

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/status"
)

// InferredKinds returns the kinds of statement that are made only about an etcd cluster, from what
// attach infers. This package cannot produce them. The tests of package attach check each of them
// against recorded incidents instead.
func InferredKinds() []*status.Kind {
	kinds := []*status.Kind{status.PollsFail, status.MetricsMissing, status.Leaderless}
	for _, k := range []condition.Kind{condition.CorruptAlarm, condition.NoSpaceAlarm,
		condition.Defragmenting, condition.Unheard, condition.LosesKeepAlives,
		condition.PollsSlow} {
		kinds = append(kinds, status.KindOf(k))
	}

	isReported := func(k *status.Kind) bool { return !strings.HasPrefix(k.Name(), "inferred.") }
	return append(kinds, slices.DeleteFunc(status.Kinds(), isReported)...)
}
