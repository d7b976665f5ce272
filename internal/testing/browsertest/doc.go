// Package browsertest runs headless Chromium for the tests with the build tag browser.
//
// Tests that run side by side share one Chromium, and each has a browser context of its own: cookies, storage, cache
// and connections. Each tab has a window of its own, so it is always visible and keeps its focus. Chromium starts with
// the first test that needs it, and ends with the last.
//
// Invariants: an uncaught exception or an unhandled rejection in a tab or a service worker fails the test. Chromium
// resolves no name but localhost, and keeps all its files in one directory, which is removed. On Linux its only font
// is DejaVu Sans, which is wider than the fonts of phones, so a page has the same layout on every machine.
//
// Limits: Until, Run and Do wait for at most three minutes. The exceptions of a service worker are read when its test
// ends, so they are lost if the worker has stopped by then.
package browsertest
