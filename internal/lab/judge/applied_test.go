package judge

import "testing"

func TestEntriesMayBeAppliedAgainAfterAnOlderSnapshot(t *testing.T) {
	s := newScript(3)
	s.ReadsSnapshots = true
	s.commitThree()
	s.Installed(2, 1, 1)
	s.apply(2, 2, 102)
	s.apply(2, 3, 103)
	if f := s.Finding(); f != nil {
		t.Error(f.Title)
	}
}

func TestARestoredEntryMayBeAppliedAgainUnlessTheTesterReadsSnapshots(t *testing.T) {
	for _, reads := range []bool{false, true} {
		for first := int64(1); first <= 3; first++ {
			s := newScript(3)
			s.ReadsSnapshots = reads
			s.commitThree()
			s.restart(2)
			s.Restored(2, 2)
			s.apply(2, first, 100+first)
			if want := reads && first <= 2; (s.Finding() != nil) != want {
				t.Errorf("with ReadsSnapshots %v, entry %d: got %+v", reads, first, s.Finding())
			}
		}
	}
}
