// Package listing publishes events on other sites, and imports events from them.
//
// [Shop] describes events in the words of schema.org, which search engines and listing sites read. A [Site] is a
// company that has events of its own: its events can be imported, and ours listed there. [Also] finds shows with
// buyers in common.
package listing
