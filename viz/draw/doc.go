// Package draw paints a scene.Picture. It makes one batch of triangles, and turns the batch into
// pixels: on the screen with one shader and one call of Ebitengine (package screen), and in tests
// and for files without a GPU (soft.go). Both evaluate the same small formula for every pixel:
//
//	a vertex carries an offset (x, y) from the middle of a rectangle, half its sides, an outer
//	distance from it and an inner one; what lies between the two is covered, with an edge one
//	pixel wide.
//
// The rectangle of a disc, a ring or an arc is a point, that of a line with round ends is the
// line, and that of a rounded box is the box without its corners: four vertices are enough for
// each. Glyphs take their coverage from an atlas; polygons fade out at their edges by the colours
// of their vertices.
package draw
