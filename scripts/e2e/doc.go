// Package e2e tests the web UI in real browsers, beside real clusters. It contains only tests,
// which need Chromium and a bin/raftarium that includes the page. The tests control the page's
// clock; see clock.js. With -shots, they save screenshots in _shots at the root of the checkout.
//
// Waiting for states in real time is not enough, because a simulation and expiring notices move on
// while a slow machine inspects them. The page has two hooks for the clock: the engine reports when
// it is idle, and the loader of features reports its downloads. Benchmarks and the tests in Firefox
// and WebKit use the browser's own frame loop.
//
// Most tests share one browser, which is Chromium's headless shell if that is installed. Benchmarks
// and tests with browser options of their own start the whole Chromium.
//
// Most tests skip WebGL's draw calls, which take half of their CPU time without a GPU.
// TestWebGLPaintsWhatTheStillPictureShows compares frames in both layouts and themes with the SVG
// picture of the same moment, by the mean colours of squares of 12 pixels. Stored screenshots would
// depend on the machine's fonts. Each comparison must also fail once the text, the messages or the
// logs are removed from the SVG picture.
//
// TestAllTextIsLegible checks with axe-core that HTML text has a contrast of 4.5 in both themes,
// and that none is clipped or overlapped at four window sizes in three languages. It finds
// popovers, tabs, and buttons with aria-haspopup or aria-expanded by itself; add other dialogs to
// its list. It skips the code editor, SVG pictures, and the contrast of disabled controls. The
// tests install the packages of package.json when they first need them.
//
// TestEveryMenuPanelDialogAndToastFits opens menus and dialogs in the same way, at six window sizes
// in English and German, and checks where they are; see layout.js. It fails if a module of the page
// defines a menu, a card or a dialog that it has not seen open.
//
// BenchmarkFPS waits for two seconds and counts frames for six, with each of Chromium's two
// compositors. On SwiftShader, composing the page takes about two thirds of a frame's time.
// To compare two builds after 'make dev-page build':
//
//	go test ./scripts/e2e -run '^$' -bench FPS -benchtime 2x -args -baseline /path/to/raftarium
package e2e
