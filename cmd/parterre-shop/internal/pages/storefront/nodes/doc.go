// Package nodes passes the requests of the seat map and of the waiting room on to the core's nodes. It gives the room's
// page the shop's look, and leads invited guests there.
package nodes
