// Package webdriver runs WebKit and Firefox for the tests with the build tag browser, and speaks W3C WebDriver to them.
//
// A test has a browser of its own, and drives it with scripts. WebKit has no headless mode, so it runs under Xvfb.
//
// Invariants: a browser keeps its files in one directory. The directory and all processes end with the test.
//
// Limits: it needs Unix. A command has three minutes. WebDriver reports no exceptions of a page, so tests listen for them.
package webdriver
