// Package scene turns the state of a cluster into a picture: a flat list of shapes in device
// pixels, with the areas that can be clicked. It does not paint, so a picture can be tested as text
// and viewed as SVG. Package narration chooses the texts that describe the cluster; this package
// places those texts, and adds only the labels that explain its visual symbols, called marks.
//
// Each mark has one meaning. A hue is a term. An entry is hollow in memory, pale on disk, and solid
// with a tick when it is committed. Red is a safety violation, green is a confirmed answer, grey is
// a server that is down, and a dashed line is a cut. Messages have the colour of their term.
// Requests are filled and replies are hollow; votes are round and acknowledgements are square.
//
// # A frame
//
// Build arranges the servers (layout*.go), and chooses the columns that all logs share
// (log_plan.go, log_fit.go). It then runs the steps that steps.go lists, each of which draws one
// kind of mark. Finally, output.go sorts the shapes by layer and scales them.
//
// View and Picture use device pixels, and all drawing code uses logical units. A unit is one CSS
// pixel, up to two on a large canvas, and more if the user zooms in with a Lens. Zooming moves the
// servers apart by more than it enlarges the marks, so the layout and the lines of a partition
// also multiply their sizes by layout.spread.
//
// # Adding a mark
//
// A mark is one drawn item, such as a label or an icon.
//
//  1. Get the text from package narration, and the colours and font sizes from package theme.
//  2. Write a method of pen, in a file for that mark. Draw with the shapes of pen.go, and give
//     sizes in units, unscaled. Use pen.fit to choose a text for a width. Do not allocate.
//  3. If the mark has no fixed position, search with pen.placeLabel or pen.nearestVacant, and skip
//     it if no space is free. Call pen.reserve with its area, so that later marks avoid it.
//  4. Add the method to steps. Its position in the list decides which marks get space before it.
//     Its layer decides which marks it covers. The two are independent.
//  5. If it can be clicked, call pen.shows or pen.showsArea before drawing it, and pen.done after.
//  6. If it is a symbol without words, name it in marks.go, draw its sample in icons.go, and call
//     pen.mark with its area. The legend and the tooltip then explain it.
//  7. To animate it, keep a value in serverView, and ease it with pen.toggle or pen.approach.
//
// TestPicturesOfRandomRunsAreTrueAndLegible draws random runs at several canvas sizes, and fails if
// the new mark covers a text in one of them.
//
// # Files
//
//	view.go, picture.go  the input and the output; narrate.go passes the input to the narrator
//	server*.go, seats*.go, cause_tab.go  a server's card, its count, and the caption under it
//	log*.go, entry*.go, snapshot.go      the logs and their animations
//	message*.go          messages as icons, entries or words
//	link.go, cut.go      the network; scar.go computes the line of a partition, side.go its labels
//	condition.go         the links of a live cluster that are down or slow
//	visitor*.go          the visitor's receipts and requests; request.go draws other clients'
//	annotation*.go       logs as lists of terms, and the results of an analysis
package scene
