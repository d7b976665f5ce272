// Package visittest has what the tests of the storefront's areas share.
package visittest
