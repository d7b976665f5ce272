// Package nofile handles the error that a process or its machine has no free file (EMFILE, ENFILE). Such an open has
// done nothing, and the shortage usually passes, so it is no fault of the disk.
package nofile
