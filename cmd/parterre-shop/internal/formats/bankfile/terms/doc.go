// Package terms knows how banks write words, days and currencies in English, German, French and Italian.
//
// It keeps no state, and looks at one text at a time. Its lists are never complete: package bankfile asks staff about a
// word that none of them has.
package terms
