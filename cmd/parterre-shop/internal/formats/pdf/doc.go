// Package pdf writes A4 pages with text in any script, boxes, JPEG pictures and plain SVG drawings.
//
// Data flow: a text is split by direction, script and font (text.go, direction.go, fonts.go), shaped by
// go-text/typesetting, and broken into lines. The outlines of the glyphs that were used, and no others, become Type 3
// fonts of the file (glyphs.go), whichever format their font has. The text can be searched and copied. Latin
// texts need no shaper (latin.go).
//
// All documents share a cache of at most [maxOutlines] compressed outlines. Documents with the same [Fonts] also reuse
// the lines of the texts that [Document.Share] names, up to [maxSharedBytes]. No other text is cached beyond its
// document.
//
// Fonts are tried in this order: Go's own, which is part of the program; the organiser's folder; the system's folders.
// The folders are read once, when the first character appears that Go's font lacks.
//
// Invariants: no text makes a document fail, and the same calls with the same fonts give the same bytes. A letter that
// no font has is a box, a symbol is left out, and [Fonts.Missing] names both. Lengths are millimetres from the page's
// top left corner; sizes of letters are points.
package pdf
