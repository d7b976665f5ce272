// Package diskfree reads how much room a disk has left for ordinary users.
package diskfree
