package levels

// MainLine is exported for the tests in package levels_test.
var MainLine = mainLine
