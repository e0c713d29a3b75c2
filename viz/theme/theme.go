// Package theme has the colours of the light and the dark look, the sizes and the times, of the
// picture and the page alike. The stage takes them as Go values, the page as the custom properties
// that CSS writes.
//
// Each colour has one meaning. A hue is a term, and its strength says how safe an entry is. Red is
// harm, green is a confirmed answer, and grey is a server that is down.
package theme

import "github.com/raftarium/raftarium/raft"

// Terms is the number of term colours. Term 9 has the colour of term 1 again; panels hatch it.
const Terms = 8

// Theme is the colours of one look.
type Theme struct {
	Dark bool // the look is for dark surroundings

	Page     Color // behind everything
	Card     Color // panels, badges, buttons
	Hairline Color // borders

	Ink  Color // text that must be read
	Ink2 Color // text that explains
	Ink3 Color // text that may be overlooked; still 4.5 : 1 on a card

	Stage Color // the background of the stage
	Down  Color // the card of a server that is down
	Link  Color // the hairlines between nodes

	Term    [Terms]Color // the fill of saved entries and of servers in terms 1 to 8
	Solid   [Terms]Color // the fill of committed entries
	OnSolid Color        // text on a committed entry
	OnTerm  Color        // text on a term's fill
	Hatch   Color        // the lines of the second lap of terms, over the fill
	Fog     Color        // a node of which nothing is known, or that is down

	Committed Color // a confirmed answer
	Broken    Color // a promise of Raft does not hold; nothing else is red

	Accent   Color // selection, play-head, links of the page
	AccentBg Color // behind selected text
	OnAccent Color // text on the accent
	Shadow   Color // the one soft shadow

}

// Light gives the look for bright surroundings.
func Light() Theme {
	return Theme{
		Page: Hex(0xf3f5f8), Card: Hex(0xffffff), Hairline: Hex(0xd9dfe7),
		Ink: Hex(0x17202b), Ink2: Hex(0x4f5b6b), Ink3: Hex(0x5c6878),
		Stage: Hex(0xf3f5f8), Down: Hex(0xe2e6ec), Link: Hex(0xc5cdd9),
		Term: [Terms]Color{Hex(0xc9ddfb), Hex(0xf2bfe4), Hex(0xfae6c4), Hex(0xbdc0f5),
			Hex(0xd6f2ff), Hex(0xfaf6d6), Hex(0xdcc7fa), Hex(0xe3cfc2)},
		Solid: [Terms]Color{Hex(0x2563c9), Hex(0x87226e), Hex(0x9a6100), Hex(0x34218e),
			Hex(0x00809b), Hex(0x564900), Hex(0x9140ff), Hex(0x7d5744)},
		OnSolid: Hex(0xffffff),
		OnTerm:  Hex(0x3a4553), Hatch: Hex(0x1b2430).Alpha(0.13), Fog: Hex(0xe3e7ed),
		Committed: Hex(0x087a55), Broken: Hex(0xc8102e),
		Accent: Hex(0x1457c5), AccentBg: Hex(0xe8effb), OnAccent: Hex(0xffffff),
		Shadow: Hex(0x1b2f48).Alpha(0.16),
	}
}

// Dark gives the look for dark surroundings.
func Dark() Theme {
	return Theme{
		Dark: true,
		Page: Hex(0x0e131a), Card: Hex(0x19212c), Hairline: Hex(0x2c3848),
		Ink: Hex(0xe9eef4), Ink2: Hex(0xa6b2c0), Ink3: Hex(0x93a0b0),
		Stage: Hex(0x0e131a), Down: Hex(0x10141a), Link: Hex(0x39475a),
		Term: [Terms]Color{Hex(0x24426e), Hex(0x562a50), Hex(0x5c492e), Hex(0x30317c),
			Hex(0x1c5a74), Hex(0x3d3b1e), Hex(0x4b3780), Hex(0x4a3634)},
		Solid: [Terms]Color{Hex(0x74aaff), Hex(0xf9bdea), Hex(0xe7af4d), Hex(0x8a80f0),
			Hex(0x80dcfa), Hex(0xd2cc6d), Hex(0xac92c5), Hex(0xd2a58b)},
		OnSolid: Hex(0x0e131a),
		OnTerm:  Hex(0xe3e9f0), Hatch: Hex(0x000000).Alpha(0.22), Fog: Hex(0x252f3d),
		Committed: Hex(0x4fd0a5), Broken: Hex(0xff6b7b),
		Accent: Hex(0x6ea8ff), AccentBg: Hex(0x1d2f4a), OnAccent: Hex(0x0c1118),
		Shadow: Hex(0x000000).Alpha(0.45),
	}
}

// Fills returns the colours of saved and of committed entries of a term. Term 0, before the first
// election, is grey.
func (t *Theme) Fills(term raft.Term) (pale, solid Color) {
	if term == 0 {
		return t.Fog, t.Ink2
	}
	return t.Term[(term-1)%Terms], t.Solid[(term-1)%Terms]
}
