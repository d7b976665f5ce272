// Package testhosts gives a test servers on which the real package is installed. It needs Linux and root.
//
// Data flow: `make hosts-package` writes the package into bin/hosts. [Run] starts the test again in namespaces of its
// own, with a switch. Each [Host] has its own network, processes and root directory, and sees this machine's /usr and
// /etc through overlays. The program in the folder systemd runs the package's units there.
//
// Limits: all hosts share kernel, clock and processors, so a host that loses power keeps what it had not synced.
//
// Invariants: no route leads out of a lab, and no host writes to this machine's files. The kernel ends all of a lab's
// processes, mounts and links with the test. Any number of labs can run at once.
package testhosts
