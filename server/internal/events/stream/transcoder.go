package stream

import "github.com/raftarium/raftarium/internal/traces/framing"

// transcoder applies Handler.Annotate to the frames of one stream. Events are encoded relative to
// earlier ones, so every frame must pass through it, in order.
type transcoder struct {
	dec framing.StreamDecoder
	enc framing.StreamEncoder
}

// rewrite returns the frame with its events changed by annotate, which may be nil. It reuses the
// frame's memory.
func (t *transcoder) rewrite(frame []byte, annotate func([]framing.StreamItem)) ([]byte, error) {
	if annotate == nil {
		return frame, nil
	}
	_, items, err := t.dec.Decode(frame, nil)
	if err != nil {
		return nil, err
	}
	annotate(items)
	frame = t.enc.Begin(frame[:0])
	for i := range items {
		frame = t.enc.Append(frame, &items[i])
	}
	return frame, nil
}
