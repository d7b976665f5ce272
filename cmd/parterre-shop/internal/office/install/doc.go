// Package install knows a server on which the package is installed: its files, users, services and addresses.
//
// Its checks change nothing. Each change can be repeated, and replaces a file as a whole, so `parterre-shop setup` may
// be killed at any moment. The paths are those of the units in deploy/systemd.
package install
