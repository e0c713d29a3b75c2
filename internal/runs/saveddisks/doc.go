// Package saveddisks saves the disks of a simulated cluster while it runs, so that a later run can
// start with them, as servers do after a power cut. The simulated disks decide when a write is
// durable in virtual time; what they hold then is saved before anybody sees the events of it.
//
// All disks of a cluster stand in one file, as changes in their order: wherever it ends, that is
// what the disks held at one moment. A record is its length and the CRC-32C of its body, 4 bytes
// each, and the body. The first record has a form, a generation and all disks; when a file has
// grown, or another run goes on with the disks, the other one of two files begins with the next
// generation.
//
// In a browser, the file is in the origin private file system, where a write takes under 0.1 ms,
// against 0.5 ms for IndexedDB. It is flushed only when it is compacted, which is harmless: a lost
// tail looks as if the whole cluster had lost power slightly earlier. A run on such disks depends
// on their contents, so it cannot be shared as a link.
package saveddisks
