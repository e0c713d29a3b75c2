// Package founders decides whether a server may campaign, and whose messages it accepts. It keeps a
// server from founding a second cluster, and from mixing its data with that of another cluster or
// another state machine.
//
// The log holds only later changes of the membership, and says nothing about the machine. Each Raft
// group's directory therefore records the initial voters and the machine in a File, and servers
// announce that record when they connect. A Gate draws all conclusions from the directory, the
// settings and the peers' records. It is a deterministic state machine without locks, logging or
// I/O, which real servers and package opsearch both run.
//
// A Gate is in one of three states. An empty server may found a cluster. A waiting server knows of
// holders, which are servers that may have data that it lacks. It does not campaign, and votes only
// for candidates with data. An established server has data, and follows Raft's own rules. Initial
// voters are unconfirmed while they come only from an empty server's settings. A non-member is a
// server outside this server's configuration. The catalog is the list of groups in the first
// group's data.
//
//	    state        event                                   result
//	 1  (start)      the file lists holders                  waiting
//	 2  (start)      no data                                 its configured voters are unconfirmed
//	 3  (start)      data, and unconfirmed initial voters    the initial voters are unknown
//	 4  (start)      the log proves the configured voters    they are the initial voters
//	 5  empty        a peer announces data                   waiting for the members that it lists
//	 6  empty        a message shows a log that is ahead     waiting for the sender
//	 7  waiting      no data, and a leader sends a message   adopts the leader's initial voters
//	 8  waiting      the same, but the file is not saved     defers the message
//	 9  empty        it wins an election                     established, with confirmed voters
//	10  established  in doubt, and a non-member is ahead     waiting for that non-member
//	11  waiting      it has caught up with a leader          established
//	12  waiting      it voted in the term of its last entry  established
//	13  waiting      a holder announces that it is empty     stops waiting for that holder
//	14  waiting      a holder campaigns with no better log   stops waiting for that holder
//	15  any          a peer has another kind of machine      refuses the peer
//	16  any          both have data, and different voters    refuses the peer
//	17  established  a non-member leads or campaigns         ignores it while there is a leader
//	18  waiting      in doubt; a holder is ahead of a        ignores the candidate
//	                 candidate that does not list it
//
//	    in an additional group:
//	19  empty        the first group has no leader           does not campaign
//	20  empty        its initial voters are obsolete, and    takes the cluster's current voters
//	                 it is not in the catalog
//	21  any          an empty peer campaigns before it has   votes only if a catalog has the group
//	                 announced its record
//	22  waiting      a holder belongs to a second cluster    stops waiting for that holder
//
//	    the inventory of groups (inventory.go):
//	23  established  a peer lists a group that has had data  lists it too
//	24  established  a founder with its first disk is still  its inventory is complete
//	                 a voter, or a peer's is complete
//	25  empty        the inventory does not show that this   does not campaign, unless an operator
//	                 additional group is new                 confirms that it is
//
//	    on a learner:
//	26  any          all voters are empty or waiting, and    does not campaign, and names the
//	                 an empty one has a data directory       remedies
//	27  established  the same, but every empty voter uses    campaigns in their place
//	                 the memory store
//
//	    with a data marker (marker.go):
//	28  empty        the marker shows that it has had data   does not campaign, and votes only for
//	                                                         candidates with data
//
// If any one of these rules is removed, a test of this package or of opsearch fails.
//
// A wait has no timeout, because an unreachable holder may still have the data. If the holders are
// gone for good, an operator ends it as View.Mismatches says. Unknown initial voters match any
// others, and so does a peer that has not announced its record yet. Servers that refuse each other
// stay connected, so that both can name both sides.
//
// Rule 28 is the only one that needs no contact with a peer. It covers a cluster in which every
// server starts empty, and a sole voter that cannot reach its learners.
//
// # The inventory
//
// Each server keeps an inventory of the groups that have had data, and merges those of its peers,
// even for groups that it does not run. A group in the inventory waits for its data. A group in the
// catalog starts only with the voters that the catalog names. Any other group counts as new only if
// the inventory is complete.
//
// An inventory is complete if it was started by a server that has seen every group. That server
// must have been an initial voter that was still a voter and still had its original disk. Merging a
// complete inventory also completes one.
//
// The inventory is gossiped, and not logged, because a ledger or a custom machine has no place for
// it in the log.
package founders
