// Release packs compiled programs into archives, packages and a container image. The script build, beside this file,
// compiles a commit and calls it.
//
// Data flow: the programs' build information → their packages, by `go list` → an inventory of other people's work →
// notices and SBOM → each artefact → checksums. All files are held in memory.
//
// Invariants: no byte depends on the clock, the directory, the user, the umask or the host. Nothing is packed if a
// linked module or an embedded file lacks a known licence.
package main
