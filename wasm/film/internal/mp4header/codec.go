package mp4header

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/abema/go-mp4"
)

// ColorSpace is a VideoColorSpace of WebCodecs. Unknown names are stored as unspecified.
type ColorSpace struct {
	Primaries, Transfer, Matrix string
	FullRange                   bool
}

// These tables map the names of WebCodecs to the code points of ITU-T H.273. Canvas frames are
// encoded as YUV, so the matrix is never "rgb".
var (
	primaries = map[string]uint16{"bt709": 1, "bt470bg": 5, "smpte170m": 6, "bt2020": 9,
		"smpte432": 12}
	transfers = map[string]uint16{"bt709": 1, "smpte170m": 6, "linear": 8, "iec61966-2-1": 13,
		"pq": 16, "hlg": 18}
	matrices = map[string]uint16{"bt709": 1, "bt470bg": 5, "smpte170m": 6, "bt2020-ncl": 9}
)

const unspecified = 2

// sampleEntry returns the box from which a player configures its decoder.
func sampleEntry(track Track) (box, error) {
	config, err := repairConfig(track.DecoderConfig)
	if err != nil {
		return box{}, err
	}
	const dpi, depth = 72 * fixedOne, 24
	entry := newBox(&mp4.VisualSampleEntry{
		Type: mp4.BoxTypeAvc1(), DataReferenceIndex: 1,
		Width: uint16(track.Width), Height: uint16(track.Height),
		Horizresolution: dpi, Vertresolution: dpi, FrameCount: 1, Depth: depth, PreDefined3: -1,
	}, box{kind: mp4.BoxTypeAvcC(), raw: config})

	space := track.ColorSpace
	colr := &mp4.Colr{
		ColourType:              [4]byte([]byte("nclx")),
		ColourPrimaries:         cmp.Or(primaries[space.Primaries], unspecified),
		TransferCharacteristics: cmp.Or(transfers[space.Transfer], unspecified),
		MatrixCoefficients:      cmp.Or(matrices[space.Matrix], unspecified),
		FullRangeFlag:           space.FullRange,
	}
	// If the browser reports no colour space, omit the box, so that players use the stream's own.
	if colr.ColourPrimaries != unspecified || colr.TransferCharacteristics != unspecified ||
		colr.MatrixCoefficients != unspecified {
		entry.children = append(entry.children, newBox(colr))
	}
	return entry, nil
}

var errConfig = errors.New("the video encoder reported an incomplete H.264 configuration")

// repairConfig returns a decoder configuration record (ISO/IEC 14496-15) that players accept:
//
//	version, profile, compatibility, level, length size   5 bytes
//	number of sequence parameter sets (SPS)               low 5 bits of a byte
//	each SPS                                              2 bytes of length, then the set
//	number of picture parameter sets (PPS)                1 byte
//	each PPS                                              2 bytes of length, then the set
//	optional extensions
//
// Some builds of Firefox repeat the first byte of each parameter set. A valid SPS never starts with
// two equal bytes, because its header byte is not the number of a profile.
func repairConfig(record []byte) ([]byte, error) {
	const fixed, firstSPS = 5, 8
	if len(record) < firstSPS+2 {
		return nil, errConfig
	}
	if record[firstSPS] != record[firstSPS+1] {
		return record, nil
	}

	repaired, rest := slices.Clone(record[:fixed]), record[fixed:]
	for _, countMask := range []byte{0x1f, 0xff} {
		if len(rest) == 0 {
			return nil, errConfig
		}
		count := rest[0] & countMask
		repaired, rest = append(repaired, rest[0]), rest[1:]

		for range count {
			if len(rest) < 2 {
				return nil, errConfig
			}
			size := int(binary.BigEndian.Uint16(rest))
			if size == 0 || len(rest) < 2+size {
				return nil, errConfig
			}
			// Copy the parameter set without its first byte, which is the duplicate.
			repaired = binary.BigEndian.AppendUint16(repaired, uint16(size-1))
			repaired, rest = append(repaired, rest[3:2+size]...), rest[2+size:]
		}
	}
	return append(repaired, rest...), nil
}
