// Package opening identifies the simulation that the web UI starts with. Its links must match
// those in static/addresses/opening.js.
package opening

// The values of the run parameter in the links of the first screen and of Explore.
const (
	welcomeRun = "AQTaAYC4FwIXAAJfkKEPCgAJAQAAAAF4ATVwyNAHCgAJAQAAAAF5ATcB2gE45bOcbhP5Xuegi3w"
	exploreRun = "AQSrAqDCHgIXAAJfkKEPCgAJAQAAAAF4ATVwyNAHCgAJAQAAAAF5ATcBqwIJ22BU7Gv2GNErPYU"
)

// Explore is the link that Explore starts with.
const Explore = "sim:?nodes=5&seed=7&store=file&machine=kv&scenario=first&clients=0" +
	"&fixes=all&at=500000&run=" + exploreRun

// Is reports whether the value of a link's run parameter is that of the starting run.
func Is(run string) bool { return run == welcomeRun || run == exploreRun }
