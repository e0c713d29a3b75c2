// Package mp4header builds the header of an MP4 file with one H.264 track. The file consists of
// that header and the encoded frames (samples), unchanged and in decoding order:
//
//	ftyp | moov | mdat header | sample | sample | ...
//	Encode                    |
//
// The header needs only the samples' sizes and times, so their data can stay in the browser. The
// index (moov) precedes the data, so that a player can start before it has downloaded the file.
// The boxes are defined in ISO/IEC 14496-12.
package mp4header

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"github.com/abema/go-mp4"
)

// Track describes the output of an H.264 encoder.
type Track struct {
	Width, Height  int
	DurationMillis int    // from the first frame to the end of the last
	DecoderConfig  []byte // an AVCDecoderConfigurationRecord, which WebCodecs calls the description
	ColorSpace     ColorSpace
	Samples        []Sample // in decoding order
}

// Sample describes one encoded frame. A frame is shown until the next one starts.
type Sample struct {
	Size       int
	TimeMillis int  // the presentation time; the earliest one becomes the start of the video
	Key        bool // whether decoding can start here
}

const (
	timescale   = 1000 // time units per second
	trackID     = 1
	fixedOne    = 1 << 16 // 1.0 as a 16.16 fixed-point number
	boxHeader   = mp4.SmallHeaderSize
	maxFileSize = math.MaxUint32 // sizes and offsets have 32 bits
)

var identity = [9]int32{0: fixedOne, 4: fixedOne, 8: 1 << 30}

// Encode returns the bytes that precede the first sample.
func Encode(track Track) ([]byte, error) {
	if len(track.Samples) == 0 || !track.Samples[0].Key {
		return nil, errors.New("the video does not start with a key frame")
	}
	offsets := &mp4.Stco{EntryCount: 1, ChunkOffset: []uint32{0}}
	table, err := sampleTable(track, offsets)
	if err != nil {
		return nil, err
	}
	boxes := []box{fileType(), movie(track, table)}

	// The header contains the offset of the first sample, which is its own length. That length does
	// not depend on the offset's value, so the header is encoded once just to measure it.
	header, err := marshal(boxes)
	if err != nil {
		return nil, err
	}
	dataSize := uint64(boxHeader)
	for _, s := range track.Samples {
		dataSize += uint64(s.Size)
	}
	if uint64(len(header))+dataSize > maxFileSize {
		return nil, errors.New("the video is larger than 4 GiB")
	}
	offsets.ChunkOffset[0] = uint32(len(header) + boxHeader)
	if header, err = marshal(boxes); err != nil {
		return nil, err
	}
	data := mp4.EncodeBoxInfo(&mp4.BoxInfo{Type: mp4.BoxTypeMdat(), Size: dataSize})
	return append(header, data...), nil
}

func fileType() box {
	ftyp := &mp4.Ftyp{MajorBrand: mp4.BrandISOM(), MinorVersion: 0x200}
	for _, brand := range [][4]byte{mp4.BrandISOM(), mp4.BrandAVC1(), mp4.BrandMP41()} {
		ftyp.AddCompatibleBrand(brand)
	}
	return newBox(ftyp)
}

func movie(track Track, table box) box {
	duration := uint32(track.DurationMillis)
	enabledInMovie := mp4.FullBox{Flags: [3]byte{2: 3}}
	flagOne := mp4.FullBox{Flags: [3]byte{2: 1}} // vmhd requires it; in url it means "this file"
	undetermined := [3]byte{'u' - 0x60, 'n' - 0x60, 'd' - 0x60}
	return newBox(&mp4.Moov{},
		newBox(&mp4.Mvhd{Timescale: timescale, DurationV0: duration, Rate: fixedOne,
			Volume: 1 << 8, Matrix: identity, NextTrackID: trackID + 1}),
		newBox(&mp4.Trak{},
			newBox(&mp4.Tkhd{FullBox: enabledInMovie, TrackID: trackID, DurationV0: duration,
				Matrix: identity,
				Width:  uint32(track.Width) * fixedOne, Height: uint32(track.Height) * fixedOne}),
			newBox(&mp4.Mdia{},
				newBox(&mp4.Mdhd{Timescale: timescale, DurationV0: duration,
					Language: undetermined}),
				newBox(&mp4.Hdlr{HandlerType: [4]byte([]byte("vide")), Name: "Video"}),
				newBox(&mp4.Minf{},
					newBox(&mp4.Vmhd{FullBox: flagOne}),
					newBox(&mp4.Dinf{},
						newBox(&mp4.Dref{EntryCount: 1}, newBox(&mp4.Url{FullBox: flagOne}))),
					table))))
}

// box is a node in the tree that an MP4 file consists of.
type box struct {
	kind     mp4.BoxType
	fields   mp4.IImmutableBox // nil if raw holds the payload
	raw      []byte
	children []box
}

func newBox(fields mp4.IImmutableBox, children ...box) box {
	return box{kind: fields.GetType(), fields: fields, children: children}
}

// marshal encodes a sequence of boxes with their descendants.
func marshal(boxes []box) ([]byte, error) {
	var out []byte
	for _, b := range boxes {
		var payload bytes.Buffer
		if b.fields == nil {
			payload.Write(b.raw)
		} else if _, err := mp4.Marshal(&payload, b.fields, mp4.Context{}); err != nil {
			return nil, fmt.Errorf("encoding the MP4 box %s: %w", b.kind, err)
		}
		children, err := marshal(b.children)
		if err != nil {
			return nil, err
		}
		payload.Write(children)
		info := &mp4.BoxInfo{Type: b.kind, Size: uint64(boxHeader + payload.Len())}
		out = append(append(out, mp4.EncodeBoxInfo(info)...), payload.Bytes()...)
	}
	return out, nil
}
