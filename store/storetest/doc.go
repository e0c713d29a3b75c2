// Package storetest is the conformance suite for implementations of store.Store. Call Run from an
// ordinary test, preferably with the race detector:
//
//	func TestStore(t *testing.T) {
//		storetest.Run(t, func(t *testing.T, dir string) store.Store {
//			st, err := mystore.Open(dir)
//			if err != nil {
//				t.Fatal(err)
//			}
//			return st
//		})
//	}
//
// Run also checks the optional interfaces store.Streamer and store.Receiver.
//
// The suite cannot check fsync, or that a batch is atomic in a crash, because it only closes and
// reopens the store. A store that never syncs passes, and loses acknowledged writes in a power
// failure. Generator, Model and Same are the building blocks for crash tests of your own.
//
// # Running a server on your store
//
//   - Keep your files outside server.Config.Dir. Note also that the server cannot detect that it
//     was given an older copy of your log store, or the log store of another server.
//   - A server starts in doubt, meaning that it may have lost entries, in two cases. Either its log
//     store is empty and Config.New is not set, or its log store has data and Dir is new or copied.
//   - A server with a custom log store cannot run additional groups.
//   - 'raftarium backup' works, but 'raftarium restore' creates file stores. Only the file store
//     supports the commands wal, doctor and 'restore --from-node', and only it is protected against
//     a full disk.
//   - Snapshots are held in memory unless you also implement store.Streamer and store.Receiver.
//
// To change log stores, restart one server at a time with an empty log store and an empty Dir,
// without New, and let it catch up.
package storetest
