// Package server runs one server of a cluster: the core of package raft with goroutines, sockets, a
// disk and a clock around it.
//
//	clients            peers               hubs of viewers
//	   | HTTP             | websocket           ^ websocket
//	   v                  v                     |
//	node/api        transport/peers       events/stream      one port, behind one Guard
//	       \              |  ^                  ^
//	        v             v  |                  |
//	       node/loop: mailbox -> host.Host (raft.Node + state machine)
//	                         |
//	                         v
//	                      store.Committer -> store.Store
//
// The packages in the diagram are under server/internal. It shows one Raft group. A server can run
// several, which share its port and its peer connections; package node/groups owns them.
//
// Use a Server in this order, as in DLedger: New, RegisterStateMachine, Handle, Start, Shutdown.
//
// In each group one goroutine, the event loop, owns the host. All other goroutines send events to
// its mailbox. The loop passes all queued events to the core in one step, which batches them. The
// committed, durable part of a ledger never changes, so reads of it go directly to the store.
package server
