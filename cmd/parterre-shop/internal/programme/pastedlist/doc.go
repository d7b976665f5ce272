// Package pastedlist reads the lists that people paste from spreadsheets, documents and mail programs: [Names], [Dates]
// and [Addresses].
//
// Data flow: a text → its separator, rows and cells → a heading, titles and rows with values → the values. All three
// readers share the first steps, and differ in the labels and values that they know.
//
// Readers of whole files use [Label], [IsNote] and [DayOrder] for single cells.
//
// Invariants: each row gives a value, an [Error], or an entry in [List.LeftOut]. A text with two likely meanings gives
// an error or a [List.Doubt]. Pages show a [List] before they save it. Time and memory are linear in the text, whose
// size is limited.
package pastedlist
