package survey

// This file diagnoses deleted log files and full disks.

import "fmt"

// diskIsFull is the Problem of a server that accepts no new entries.
const diskIsFull = "its disk is full"

// inodeAdvice says how to get free inodes. Deleting keys frees none.
const inodeAdvice = "remove other files from that file system ('df -i' counts them)"

// readDisk reads the state of a server's disk from its metrics. It must follow setStatus.
func (r *Server) readDisk(metrics, label string) {
	r.DiskFreeBytes = sample(metrics, "raftarium_disk_free_bytes", label)
	r.DiskSizeBytes = sample(metrics, "raftarium_disk_size_bytes", label)

	outOfInodes, _ := sampleValue(metrics, "raftarium_disk_out_of_inodes", label)
	r.OutOfInodes = outOfInodes == 1
	if r.OutOfInodes && r.Problem == diskIsFull {
		r.Problem = "its disk has run out of inodes"
	}
}

// explainFullLeader says why a leader with a full disk refuses writes, and what to do.
func explainFullLeader(leader *Server) string {
	if leader.OutOfInodes {
		return "the disk of the leader has run out of inodes; " + inodeAdvice
	}
	return "the disk of the leader is full; delete keys, or make room"
}

// explainFullDisks returns a clause for each cause of the members' full disks, with its remedy.
func (s *Survey) explainFullDisks() (why string) {
	if full := s.names(func(r *Server) bool { return r.DiskFull && !r.OutOfInodes }); full != "" {
		why += "; the disk is full on " + full + ", so delete keys, or make room"
	}
	if full := s.names(func(r *Server) bool { return r.DiskFull && r.OutOfInodes }); full != "" {
		why += "; the disk has run out of inodes on " + full + ", so " + inodeAdvice
	}
	return why
}

// DescribeDisks returns a paragraph about deleted log files, and one about disks without inodes, if
// there are any.
func (s *Survey) DescribeDisks() (paragraphs []string) {
	if deleted := s.withDeletedLog(); deleted != "" {
		paragraphs = append(paragraphs, fmt.Sprintf("The log files of %s were deleted, so the "+
			"running processes may have the only copy of the data.\n"+
			"  Take a backup now, before you stop or restart any server: raftarium backup FILE\n"+
			"  %s", deleted, s.adviseAfterBackup()))
	}
	if names := s.names(func(r *Server) bool { return r.OutOfInodes }); names != "" {
		paragraphs = append(paragraphs, fmt.Sprintf("The disk of %s has run out of inodes, so no "+
			"segment or snapshot can be created there.\n  Deleting keys does not help: %s",
			names, inodeAdvice))
	}
	return paragraphs
}

// adviseAfterBackup says how to make the data durable again.
func (s *Survey) adviseAfterBackup() string {
	isIntact := func(r *Server) bool { return r.Role != "" && !r.LogDeleted && !r.doubtful }
	mayBeIntact := func(r *Server) bool { return !r.LogDeleted }
	switch {
	case s.hasQuorum(isIntact):
		return "Then restart each such server with an empty data directory, so that it copies " +
			"the data from the others"
	case s.hasQuorum(mayBeIntact):
		return "Then start the other voters, and check again"
	}
	return "Then replace the cluster with 'raftarium restore'"
}

// checkLogsExist returns an error if the log files of a member were deleted.
func (s *Survey) checkLogsExist() error {
	deleted := s.withDeletedLog()
	if deleted == "" {
		return nil
	}
	return fmt.Errorf("the log files of %s were deleted; run 'raftarium backup FILE' now, before "+
		"you stop or restart any server", deleted)
}

func (s *Survey) withDeletedLog() string {
	return s.names(func(r *Server) bool { return r.LogDeleted })
}
