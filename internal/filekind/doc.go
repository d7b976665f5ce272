// Package filekind recognises pictures and documents by their first bytes, so that a refusal can say what a file is.
//
// It reads at most 4 KiB of a file, and does not check the rest. A file's name does not count: phones and mail programs
// give wrong endings.
package filekind
