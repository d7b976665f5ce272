// Package load drives orders over HTTP, one request for each step, and measures them. It presents bench/many in the
// types of an earlier release.
//
// Deprecated: use bench/many.
package load
