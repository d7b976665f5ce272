// Package endurance tests that no unreliable client harms the built programs: node, shop and relay. It has only tests.
// They are below the shop because they need its payment provider and mailbox, and they run on Linux only, because they
// read /proc.
//
// The clients come from internal/unreliable: every listener, exchange, stage and way of stopping. The tests check that
//
//   - no process ends or logs a panic, and SIGTERM ends each with exit code 0;
//   - well-behaved buyers keep buying, also while their gateway drains, and get their own answers;
//   - the servers drop all clients that keep their socket;
//   - goroutines, open files and admission slots return to rest.
//
// The programs run with shortened timeouts. The flag -real-timeouts leaves them as they are, which takes 25 minutes.
// The flag -programs names the directory of other programs by its full path. A release needs -real-timeouts.
package endurance
