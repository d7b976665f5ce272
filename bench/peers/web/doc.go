// Package web is the HTTP server that a shop puts in front of a database, since phones never talk to PostgreSQL, Redis
// or etcd directly. It is net/http with a small handler per step. It handles a hold and its confirmation like
// Parterre's API, but without keys, prices and limits.
//
// The server is a process of its own, so that its processor time is known apart from the load's. Start runs the current
// program again, with a driver's name and configuration as its arguments. There, the driver's package calls
// ServeIfAsked from its init function, so the program's main function never runs. The server ends with its last client.
// A Front decides whether it speaks TLS, and whether it has all processors or as many as one of three nodes.
package web
