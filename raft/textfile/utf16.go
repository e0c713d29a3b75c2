package textfile

import (
	"fmt"
	"unicode/utf8"
)

// byteOrder holds the offsets of the high and the low byte within a UTF-16 code unit.
type byteOrder struct{ high, low int }

// detectUTF16 returns the byte order of b if it is UTF-16, and nil otherwise. Without a byte-order
// mark it relies on the first character, which is ASCII in all supported file formats.
func detectUTF16(b []byte) *byteOrder {
	switch {
	case len(b) < 2:
	case b[0] == 0xff && b[1] == 0xfe, isASCII(b[0]) && b[1] == 0:
		return &byteOrder{high: 1, low: 0}
	case b[0] == 0xfe && b[1] == 0xff, b[0] == 0 && isASCII(b[1]):
		return &byteOrder{high: 0, low: 1}
	}
	return nil
}

// isASCII reports whether c is a printable ASCII character or ASCII white space.
func isASCII(c byte) bool { return (c >= ' ' && c < 0x7f) || (c >= '\t' && c <= '\r') }

// isUTF32 reports whether b appears to be encoded in UTF-32.
func isUTF32(b []byte) bool {
	if len(b) < 4 {
		return false
	}
	switch first := string(b[:4]); {
	case first == "\xff\xfe\x00\x00", first == "\x00\x00\xfe\xff":
		return true
	default:
		return first[1:] == "\x00\x00\x00" || first[:3] == "\x00\x00\x00"
	}
}

func (o *byteOrder) decode(b []byte) ([]byte, error) {
	out := make([]byte, 0, len(b)/2+utf8.UTFMax)
	fail := func() ([]byte, error) {
		return nil, fmt.Errorf("this is a text in UTF-16, and it is damaged at line %d: save it "+
			"as UTF-8", LineAt(out, len(out)))
	}
	unit := func(i int) rune { return rune(b[i+o.high])<<8 | rune(b[i+o.low]) }

	for i := 0; i < len(b); i += 2 {
		if i+1 == len(b) {
			return fail()
		}

		r := unit(i)
		switch {
		case r == 0xfeff && len(out) == 0:
			continue
		case r >= 0xd800 && r < 0xdc00 && i+2 < len(b):
			low := unit(i + 2)
			if low < 0xdc00 || low > 0xdfff {
				return fail()
			}
			r = (r-0xd800)<<10 | (low - 0xdc00) + 0x10000
			i += 2
		case r == 0 || (r >= 0xd800 && r < 0xe000):
			return fail()
		}
		out = utf8.AppendRune(out, r)
	}
	return out, nil
}
