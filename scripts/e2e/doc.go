// Package e2e tests the web UI in real browsers, beside real clusters. It contains only tests,
// which need Chromium and a bin/raftarium that includes the page. The tests control the page's
// clock; see clock.js. With -shots, they save screenshots in _shots at the root of the checkout.
package e2e
