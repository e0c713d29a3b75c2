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
// docs/go-packages.md#a-log-store-of-your-own explains how to run a server on your store.
package storetest
