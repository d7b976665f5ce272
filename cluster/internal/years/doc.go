// Package years tests that a cluster does not grow with its age. It has only tests.
//
// A cinema chain creates, sells and deletes events, day after day. Its cluster is a voter and a gateway in this process,
// with real logs, journals and sockets, and with a clock that the test moves. The voter never restarts, so that its
// leaks add up. The gateway restarts from its snapshots, and must keep the voter's state hash.
//
// `make test` runs a few weeks of one cinema, and `make years` runs three years of 5,000 events a week.
package years
