// Package theme has the colours of the light and the dark look, the sizes and the times, of the
// picture and the page alike. The stage takes them as Go values, the page as the custom properties
// that CSS writes.
//
// Each colour has one meaning. A hue is a term, and its strength says how safe an entry is. Red is
// harm, green is a confirmed answer, grey is a server that is down, and messages are drawn in ink.
package theme

import "github.com/raftarium/raftarium/raft"

// Terms is the number of term colours. Term 9 has the colour of term 1 again, hatched.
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

	Stage  Color // the background of the stage
	Centre Color // the stage in its middle
	Rim    Color // the stage at its corners
	Link   Color // the hairlines between nodes

	Term    [Terms]Color // the fill of saved entries and of servers in terms 1 to 8
	Solid   [Terms]Color // the fill of committed entries
	OnSolid Color        // text on a committed entry
	OnTerm  Color        // text on a term's fill
	Hatch   Color        // the lines of the second lap of terms, over the fill
	Fog     Color        // a node of which nothing is known, or that is down
	Append  Color        // AppendEntries and heartbeats
	Vote    Color        // RequestVote and pre-votes
	Snap    Color        // InstallSnapshot
	Read    Color        // reads
	OnClass Color        // a sign on a message's colour

	Fault     Color // cuts, crashes, drops
	Committed Color // a confirmed answer
	Broken    Color // a promise of Raft does not hold; nothing else is red

	Accent   Color // selection, play-head, links of the page
	AccentBg Color // behind selected text
	OnAccent Color // text on the accent
	Shadow   Color // the one soft shadow

	Spotlight   Color // the halo of what a text refers to
	OnSpotlight Color // text on that colour
}

// Light gives the look for bright surroundings.
func Light() Theme {
	return Theme{
		Page: Hex(0xf3f5f8), Card: Hex(0xffffff), Hairline: Hex(0xd9dfe7),
		Ink: Hex(0x17202b), Ink2: Hex(0x4f5b6b), Ink3: Hex(0x5c6878),
		Stage: Hex(0xf3f5f8), Link: Hex(0xc5cdd9),
		Centre: Hex(0xf3f5f8), Rim: Hex(0xf3f5f8),
		Term: [Terms]Color{Hex(0xc9ddfb), Hex(0xfbe4bd), Hex(0xe4cdfa), Hex(0xcff3fc),
			Hex(0xf2bfe4), Hex(0xf6f5d4), Hex(0xbdc0f5), Hex(0xe3cfc2)},
		Solid: [Terms]Color{Hex(0x2563c9), Hex(0x9a6100), Hex(0x7a45c4), Hex(0x0b7090),
			Hex(0xa3308f), Hex(0x716a00), Hex(0x4340a8), Hex(0x7d5540)},
		OnSolid: Hex(0xffffff),
		OnTerm:  Hex(0x3a4553), Hatch: Hex(0x1b2430).Alpha(0.13), Fog: Hex(0xe3e7ed),
		Append: Hex(0x0072b2), Vote: Hex(0xc47a00), Snap: Hex(0xa8548b), Read: Hex(0x2b8fc9),
		OnClass: Hex(0xffffff),
		Fault:   Hex(0xb34d00), Committed: Hex(0x087a55), Broken: Hex(0xc8102e),
		Accent: Hex(0x1457c5), AccentBg: Hex(0xe8effb), OnAccent: Hex(0xffffff),
		Shadow:    Hex(0x1b2f48).Alpha(0.16),
		Spotlight: Hex(0xffd84d), OnSpotlight: Hex(0x1b2430),
	}
}

// Dark gives the look for dark surroundings.
func Dark() Theme {
	return Theme{
		Dark: true,
		Page: Hex(0x0e131a), Card: Hex(0x19212c), Hairline: Hex(0x2c3848),
		Ink: Hex(0xe9eef4), Ink2: Hex(0xa6b2c0), Ink3: Hex(0x93a0b0),
		Stage: Hex(0x0e131a), Link: Hex(0x39475a),
		Centre: Hex(0x0e131a), Rim: Hex(0x0e131a),
		Term: [Terms]Color{Hex(0x24426e), Hex(0x5c4728), Hex(0x4c3578), Hex(0x1a5a70),
			Hex(0x562a50), Hex(0x3d3b1e), Hex(0x30317c), Hex(0x4a3634)},
		Solid: [Terms]Color{Hex(0x74aaff), Hex(0xe8b04e), Hex(0xbb98f7), Hex(0x5cc6e8),
			Hex(0xe88fd8), Hex(0xcfc55c), Hex(0x9a9cff), Hex(0xd1a58c)},
		OnSolid: Hex(0x0e131a),
		OnTerm:  Hex(0xe3e9f0), Hatch: Hex(0x000000).Alpha(0.22), Fog: Hex(0x252f3d),
		Append: Hex(0x5ab3f0), Vote: Hex(0xf0b23e), Snap: Hex(0xe59ac6), Read: Hex(0x8fd0f7),
		OnClass: Hex(0x0d141e),
		Fault:   Hex(0xff8a4a), Committed: Hex(0x4fd0a5), Broken: Hex(0xff6b7b),
		Accent: Hex(0x6ea8ff), AccentBg: Hex(0x1d2f4a), OnAccent: Hex(0x0c1118),
		Shadow:    Hex(0x000000).Alpha(0.45),
		Spotlight: Hex(0xf2c93c), OnSpotlight: Hex(0x0c1118),
	}
}

// Fill gives the colour of a term, and its lap: 0 for terms 1 to 8, whose fill is plain, 1 for 9 to
// 16, which are hatched, and so on. Term 0, before the first election, has the colour of fog.
func (t *Theme) Fill(term raft.Term) (c Color, lap int) {
	if term == 0 {
		return t.Fog, 0
	}
	n := uint64(term) - 1
	return t.Term[n%Terms], int(n / Terms % 4)
}
