// Package logstore implements the two built-in stores of package store, and the functions that
// inspect and repair a data directory.
//
//	     Committer              groups what waits into one batch and one fsync
//	         |
//	       Store                the contract; both are in package store
//	     /       \
//	Memory       File           Memory is the reference, and forgets
//	            /    \
//	 LOCK meta.a  log/  snap/   segments of a write-ahead log; snapshots
//	 meta.b    \   |   /
//	              FS            OS(), or internal/testenv/crashfs, which loses power on purpose
//
// The life of a write: the core asks for it, the committer gathers it with others, Write makes one
// batch of records of it, writes that with one call, syncs once, and only then returns; the node
// is told, and only then acknowledges. What a power loss tears was therefore never acknowledged.
//
// Everything that an earlier acknowledgement rests on is checked when the directory is opened. A
// tail that no valid batch follows was torn: it is left where it is, never read again, and
// reported. A newest segment that is no longer than its header, which is no good, was being made
// then, and is removed. Anything else that does not fit is damage: the store does not open, says
// which file, which byte and what was found there, and deletes nothing.
//
// What can be read is not always on the disk: when a sync fails, systems call the bytes written all
// the same, show them until the power goes, and no later sync writes them. So a start writes again
// what may be in that state (the last batch or header, the filler behind it, the identity) before
// anybody relies on it. Bytes that are there already are written over with the same.
//
// The life of a read: in memory the store has 32 bytes an entry, which say where its body stands
// and what the log's digest is behind it. So an entry is found by its index in one step, and by a
// byte position of the ledger in a search that reads nothing. Entries that stand together are read
// with one call, no more of a batch than is asked for, and each is held against the digest. A read
// gives what was durable when it began: it waits for no write, and no write waits for it. So a
// node can leave old bodies to its store, and store.Bodies brings them back where they are wanted.
//
// What a checksum cannot tell: damage in the very last batch looks like a torn write. Term and
// vote survive it, for a batch that changes them holds them twice, in two sectors; its entries do
// not. Report.Doubtful says that a tail was cut. Load then returns an image that is Doubtful,
// and also Forgot unless the remaining bytes prove that no term or vote was lost (torn.go).
//
// # The format
//
// This is format 2, to the byte. All integers are little-endian; u64 is one of 8 bytes. A CRC is a
// CRC-32C (Castagnoli), and what is stored of it is (crc>>15 | crc<<17) + 0xa282ead8, in 32 bits. A
// mark is the end of a log up to an index, in 32 bytes: index, term, position of the next body, and
// digest (raft.Digest), each a u64. A state is 16 bytes: term u64, vote u64, whose highest bit says
// that the node was doubtful and has not caught up since. The next bit says that the only cause was
// a torn last batch; it is valid only while the identity has flag 1.
//
//	LOCK         empty; held (flock) by who writes here
//	meta.a, .b   whose it is, twice
//	reserve      bytes of no meaning: room that is given back when the disk is full; absent with
//	             FileOptions.ReserveOf
//	origin       a text that says which file it is itself: a copy of the directory shows by that
//	log/INDEX-ID.seg         the first index in 20 digits, the segment's id in 16 hexadecimal ones
//	snap/INDEX-TERM-CRC.snap a snapshot: 20 digits, 20 digits, 8 hexadecimal ones
//	snap/*.tmp               what was not finished; of no use
//	founders                 the initial voters and the state machine; the server writes it
//	addresses                where servers were reached, as JSON; may be removed
//
// An identity has 512 bytes. These 72 stay as they are in all formats; of two good ones that with
// the higher generation counts.
//
//	 0  "RFTMETA1"
//	 8  format u32; flags u32: 1 when the cause of doubt in the log's state is valid
//	16  generation u64
//	24  UUID of the cluster, 16 bytes
//	40  UUID of this directory, 16 bytes
//	56  node u32; its last boot u32; zero u32
//	68  CRC of the 68 bytes before, u32
//
// While a restore fills the directory, meta.a has the highest possible format and generation, so
// that no release opens it.
//
// A digest is 0 for the empty log. That behind an entry is made of the one before, xored with x =
// 9e3779b97f4a7c15, by folding in, as a u64 each, the entry's term, its kind + 256 times the length
// of its body, and its body, with zeros behind the last bytes. To fold w into h is to multiply h ^
// w ^ x by d1342543de82ef95, and to xor both halves of that, of 64 bits, and w turned left by 23
// bits.
//
// A segment begins with a header of 192 bytes:
//
//	  0  "RFTSEG01"
//	  8  format u32; flags u32: 1 when the log begins anew here, and needs no segment before
//	 16  UUID of the directory, 16 bytes
//	 32  id of the segment u64, greater than those of all before
//	 40  id of the segment before u64, 0 for none; u64 where that one's last batch ends
//	 56  number of the last batch before u64
//	 64  state
//	 80  mark in which the log ends here
//	112  mark of the log's base, behind which it begins
//	144  how many bytes of filler stand behind a small batch u32: behind one of more than a
//	     quarter of that, and on a full disk, there need be none; 0 where that is not known
//	148  how long the segment is when the next one is begun u32
//	152  zeros
//	188  CRC of the 188 bytes before, u32
//
// Then come batches, each of records and with a batch end as its last one. What is behind the last
// good batch of a segment is dead; in the newest one it is filler, bytes a5, or a torn batch.
// Behind a segment that another one follows an empty pad may stand there, with which no batch
// begins: if that other one is missing the store does not open. A newest segment that ends with a
// small batch and no filler was made shorter: the store opens in doubt. Every CRC in a batch is
// taken of the directory's UUID, the segment's id as a u64, and then the bytes that are named. A
// record is a head of 16 bytes, a payload, and zeros to a multiple of 8:
//
//	 0  length of the payload u32
//	 4  type u8; kind of the entries u8, else zero
//	 6  bits 8 to 23 of what is stored of the CRC of bytes 0 to 5 and 12 to 15, u16
//	 8  CRC of bytes 0 to 7, and 12 to the payload's end (entries: the end of the rows), u32
//	12  low half of the segment's id, u32
//
// The types of record and their payloads:
//
//	1  entries, one behind the other, of one term and one kind: first index u64, term u64,
//	   position of the first body u64, count u32; a row for each: length of the body u32, CRC of
//	   the body u32; then the bodies. Kind 0 is a command for the machine, 1 a leader's first
//	   entry, which is empty, and 2 a configuration
//	2  state: what holds from here
//	3  truncate: the mark that the log ends in from here
//	4  reset: the mark behind which an empty log begins
//	5  compact: the mark that is the log's base from here
//	6  pad: up to 1024 zeros
//	7  batch end: number of the batch u64, one more than that before; last index of the log
//	   u64; bytes of the batch before this record u32, its records u32; CRC of the heads of
//	   all records of the segment up to here u32, without those of batch ends
//
// A configuration is three lists, of who votes, of who voted before while the voters change, and of
// who learns: each is a uvarint (that of protocol buffers) that says how many there are, and one
// for each id, in order. One of no bytes is that which the cluster began with, and which every
// server is told at its start.
//
// So an entry costs 8 bytes, and its batch 92, and at most 7 to align it; one that changes term or
// vote has two state records more, in two sectors.
//
// A snapshot has a header of 128 bytes, the machine's bytes, and the configuration as of its mark:
//
//	  0  "RFTSNAP1"
//	  8  format u32; flags u32: 1 when it is of this node's own machine
//	 16  UUID of the directory, 16 bytes
//	 32  its mark
//	 64  size of the machine's bytes u64, their CRC-32C as it is u32
//	 76  size of the configuration u32, its CRC u32
//	 84  zeros
//	124  CRC of the 124 bytes before, u32
//
// One that came from a leader counts only when the log's base is at its mark or above.
package logstore
