// Package bankfile reads the files in which banks list what has moved on an account.
//
// It keeps no state. [Read] takes camt.052, camt.053, camt.054, MT940, MT942 and CSV, also in a ZIP file, up to
// [MaxFile] bytes. It never guesses, and leaves out nothing silently:
//
//   - Each entry, and each line of CSV, is a [Row] or is [Ignored] with a reason. If one can be neither, the file is
//     refused with a [LineError].
//   - A row that can be read, but contradicts itself or the file, has a doubt.
//     So have the rows that do not fit the file's balances, unless a filter has only left out the debits.
//   - CSV is read only if each column that could change a row's meaning is understood. Else the error is an [Unsure],
//     and the file can be read with the [Columns] that somebody has named.
//   - Beside free text, each word of a CSV file with credits is known to be harmless, or is a [Phrase] that somebody
//     has to interpret. An amount is a credit only by its column, its direction, or the signs that the bank writes.
package bankfile
