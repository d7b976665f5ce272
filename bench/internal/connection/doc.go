// Package connection gives all compared systems the same two kinds of HTTP client: the light one of bench/wire, and an
// ordinary one of net/http. Both keep one HTTP/1.1 connection, with one request under way.
package connection
