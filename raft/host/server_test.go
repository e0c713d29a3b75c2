package host_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
)

func TestDefaultConfigHasEverySafetySettingOfAServer(t *testing.T) {
	// These affect only timing, the choice of a leader, and the use of memory.
	optional := []string{"Adaptive", "PromptBeats", "AwaitRecovery", "AwaitProposals", "StableLeader",
		"TrackMachines", "CatchUpBytes", "KeepBytes", "MaxApply"}
	server := reflect.ValueOf(host.ServerConfig(raft.DefaultConfig()))
	for field, value := range reflect.ValueOf(raft.DefaultConfig()).Fields() {
		if !field.IsExported() {
			continue
		}
		want := server.FieldByName(field.Name)
		if !reflect.DeepEqual(value.Interface(), want.Interface()) && !slices.Contains(optional, field.Name) {
			t.Errorf("%s is %v by default, but %v on a server. Set it in raft.DefaultConfig, or list "+
				"it in this test if safety does not depend on it.", field.Name, value, want)
		}
	}
}
