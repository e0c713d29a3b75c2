package scene

// step draws one kind of mark on a layer.
type step struct {
	layer layer
	draw  func(*pen)
}

// steps lists the marks in the order in which they get space. A step avoids the areas that earlier
// steps have reserved, and reserves its own. Its layer alone decides what it is in front of.
var steps = [...]step{
	// These marks have fixed positions.
	{networkLayer, (*pen).drawStage},
	{networkLayer, (*pen).drawSets},
	{networkLayer, (*pen).drawLinks},
	{networkLayer, (*pen).drawPartitions},
	{networkLayer, (*pen).drawVisitor},
	{networkLayer, (*pen).drawRoutes},
	{serverLayer, (*pen).placeSeats}, // a header shows the count if the seats do not fit
	{serverLayer, (*pen).drawServers},
	{serverLayer, (*pen).drawTracks},
	{serverLayer, (*pen).drawRule},
	{serverLayer, (*pen).drawElectorates},
	{serverLayer, (*pen).labelDisks},

	// Labels search for space, and are left out if there is none.
	{labelLayer, (*pen).drawAllSeats},
	{labelLayer, (*pen).drawLostEntries},
	{labelLayer, (*pen).drawAnnotation},
	{labelLayer, (*pen).drawProgress},
	{labelLayer, (*pen).findRequests},
	{labelLayer, (*pen).drawCuts},
	{labelLayer, (*pen).drawComparison},
	{labelLayer, (*pen).labelBridgedCuts},
	{labelLayer, (*pen).drawSides},
	{labelLayer, (*pen).drawTaps},
	{labelLayer, (*pen).drawCount},
	{labelLayer, (*pen).labelSets},
	{labelLayer, (*pen).drawLinkConditions},
	{labelLayer, (*pen).drawCauses},
	{labelLayer, (*pen).settleOwners},
	{labelLayer, (*pen).drawRuler},
	{labelLayer, (*pen).labelUnbridgedCuts},
	{labelLayer, (*pen).drawDegradedLinks},
	{labelLayer, (*pen).drawRequests},
	{labelLayer, (*pen).captionCircles},
	{labelLayer, (*pen).drawExits},

	// Messages get the space that is left.
	{queueLayer, (*pen).drawQueues},
	{messageLayer, (*pen).placeCells},
	{messageLayer, (*pen).placePills},
	{pathLayer, (*pen).drawPaths},
	{messageLayer, (*pen).drawIcons},
	{queueLayer, (*pen).labelToken},
	{queueLayer, (*pen).labelDropped},
	{frontLayer, (*pen).drawCells},
	{frontLayer, (*pen).drawPills},
	{frontLayer, (*pen).drawVisitorMessages},

	{overlayLayer, (*pen).drawLegend},
	{overlayLayer, (*pen).drawDrag},
	{overlayLayer, (*pen).drawTooltip},
}
