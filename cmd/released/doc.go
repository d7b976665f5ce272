// Package released helps tests check the compatibility promises of docs/reference/releases.md. It stores the files
// and answers of released versions, and provides them to tests of the current build. Only tests import it.
//
// A package keeps its fixtures in testdata/released/RELEASE/. A test named TestRecordRelease… writes them when it runs with
// the flag -record RELEASE on the source of that release (make release-fixtures). A fixture is never changed afterwards:
// fixtures.sha256 lists all of them, the older ones in other directories too, and this package's test compares.
// A package without such a folder shares that of the nearest package above it.
package released
