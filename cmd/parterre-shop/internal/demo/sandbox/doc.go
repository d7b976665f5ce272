// Package sandbox runs nodes, a payment provider and a mailbox around a shop on one machine. It has the commands that
// send buyers through such a shop: replay, rehearse and rush.
package sandbox
