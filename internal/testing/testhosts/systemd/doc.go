//go:build linux

// Systemd stands in for systemd on a test host. By its name, it is systemctl, journalctl or sudo.
//
// Data flow: `systemctl boot` reads the units and runs their commands. Every other systemctl sends it its arguments
// through a socket. A unit's output goes to a file in /var/log/units.
//
// Limits: a service gets its user, capabilities, variables and view of the files, but no filter of system calls and no
// limits. Timers never fire. `make fresh-server` runs the real systemd.
//
// Invariants: an unknown command or flag of systemctl fails. A changed unit counts only after daemon-reload or enable.
package main
