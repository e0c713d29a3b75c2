// Package foreign groups the clients for other products that use Raft. Package server/internal/tools/attach uses
// these clients to show such a product's cluster in the web UI.
//
//	probe            the Program interface, a shared HTTP client and explanations of errors
//	probe/probetest  fake servers that replay recorded responses
//	consul           Consul and Nomad
//	vault            Vault and OpenBao
//	rqlite           rqlite
//	etcd             etcd; its package comment lists all etcd-related code in this repository
//
// # Adding a product
//
//  1. Create a package in this directory, with a Recognise function and a client that implements
//     probe.Program. Package rqlite is a short example.
//  2. Record responses of a real cluster in its testdata directory, and test the client against
//     them with package probetest.
//  3. Add the product to recognise and newProductClient in server/internal/tools/attach/product.go.
//  4. Add the product to the help text of 'raftarium attach' and to the manual.
//
// A Go program whose source can be changed needs no client here. It can embed server/adapter
// instead, which also shows its Raft messages.
package foreign
