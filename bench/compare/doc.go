// Package compare gives Parterre and its peers the same work, in turns, and compares what came out. It knows the systems
// by the interfaces of bench/peers only.
//
// In each round every system is started, measured in each of its cells (a mode, a kind of work and a number of clients)
// with fresh events, and stopped, so that two never share the machine. Every second round goes backwards, so that a
// machine that slows down favours no system. A ratio is formed of two cells of the same round.
//
// Trials in the first round choose the size of each pool, and the processors of web servers and of peers' nodes.
//
// An order is two steps, hold and confirm, each durable before its answer; a client waits for one answer before it asks
// the next. Parties are 1 to 4 people, mean 2.3, by the same cycle everywhere. Parties that choose take neighbours in a
// row, rows by a Zipf law of exponent 1 from the stage outwards, from one map that the clients share; one party in
// ContestedEvery wants the seats that the previous party just got, and one of the two is refused.
//
// After every cell no seat may have been given to two parties, and the server's own count of orders and tickets must
// equal what the clients saw. A cell that does not pass has no figure, and the report says so.
package compare
