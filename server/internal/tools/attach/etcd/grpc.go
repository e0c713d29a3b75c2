package etcd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"net/http"
	"net/url"
	"strconv"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// frameHeader is the length of the prefix of a gRPC message: a one-byte compression flag and a
// four-byte length.
const frameHeader = 5

// grpc sends a request as a unary gRPC call.
func (c *Client) grpc(ctx context.Context, at, token string, r *request) error {
	frame := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(r.proto))), r.proto...)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, at+"/etcdserverpb."+r.method,
		bytes.NewReader(frame))
	if err != nil {
		return err
	}

	req.Header.Set("Content-Type", "application/grpc")
	req.Header.Set("TE", "trailers")
	if token != "" {
		req.Header.Set("Token", token)
	}
	if r.needsLeader {
		req.Header.Set("Hasleader", "true")
	}

	res, body, err := roundTrip(c.conns.http2, req)
	if err != nil {
		return err
	}

	// An error response without a body has its gRPC status in the headers instead of the trailers.
	field := func(name string) string { return cmp.Or(res.Trailer.Get(name), res.Header.Get(name)) }
	code, err := strconv.Atoi(field("Grpc-Status"))
	switch {
	case err != nil:
		return probe.Unexpected(res, body)
	case code != 0:
		text, err := url.PathUnescape(field("Grpc-Message"))
		if err != nil {
			text = field("Grpc-Message")
		}
		return &apiError{Code: code, Message: cmp.Or(text, "gRPC status "+strconv.Itoa(code))}
	case r.response != nil && !decodeFrame(body, r.response):
		return probe.Unexpected(res, body)
	}
	return nil
}

// decodeFrame decodes the single, uncompressed message of a response, and reports whether it is
// valid.
func decodeFrame(body []byte, into response) bool {
	if len(body) < frameHeader || body[0] != 0 ||
		binary.BigEndian.Uint32(body[1:]) != uint32(len(body)-frameHeader) {
		return false
	}
	m, err := parseMessage(body[frameHeader:])
	return err == nil && into.decode(m) == nil && into.valid()
}

// message holds the top-level fields of a protobuf message, keyed by field number. The field
// numbers used in this package come from etcd's api/etcdserverpb/rpc.proto.
type message struct {
	varints map[protowire.Number]uint64
	bytes   map[protowire.Number][][]byte
}

// parseMessage splits a message into its fields. It skips fields of other wire types.
func parseMessage(b []byte) (message, error) {
	m := message{map[protowire.Number]uint64{}, map[protowire.Number][][]byte{}}
	for len(b) > 0 {
		field, kind, size := protowire.ConsumeField(b)
		if size < 0 {
			return message{}, protowire.ParseError(size)
		}
		_, _, tag := protowire.ConsumeTag(b)
		switch kind {
		case protowire.VarintType:
			m.varints[field], _ = protowire.ConsumeVarint(b[tag:])
		case protowire.BytesType:
			value, _ := protowire.ConsumeBytes(b[tag:])
			m.bytes[field] = append(m.bytes[field], value)
		}
		b = b[size:]
	}
	return m, nil
}

func (m message) number(field protowire.Number) number { return number(m.varints[field]) }

// last returns the value of a non-repeated, length-delimited field. As protobuf specifies, the last
// occurrence wins.
func (m message) last(field protowire.Number) []byte {
	if all := m.bytes[field]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

func (m message) strings(field protowire.Number) (all []string) {
	for _, value := range m.bytes[field] {
		all = append(all, string(value))
	}
	return all
}

func appendString(b []byte, field protowire.Number, value string) []byte {
	return protowire.AppendString(protowire.AppendTag(b, field, protowire.BytesType), value)
}

func appendVarint(b []byte, field protowire.Number, value uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), value)
}
