// Package wire has the JSON types of the HTTP API, which docs/http-api.md describes.
//
// Package server and package client use some of them too. Metadata is a server's view of its
// cluster, NodeStatus is the response to GET /v1/status, and ErrorBody is the body of an error
// response.
package wire
