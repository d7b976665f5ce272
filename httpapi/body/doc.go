// Package body reads and writes the bodies of the HTTP API, as JSON or as msgpack. It knows no routes: package
// httpapi describes each body once with a Reader or a Writer, and that description serves both formats.
//
// A Reader returns strings that share the body's memory, so the body must not change while they are in use. A Framer
// splits a stream into its values.
package body
