// Package browser tests all pages in Chromium, with the build tag browser.
package browser
