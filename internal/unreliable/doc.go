// Package unreliable plays clients that stop in the middle of an exchange, as phones do when they lose their signal.
// The test of the built programs (cmd/parterre-shop/internal/tests/endurance) and chaos (bench/chaos) use it on the processes
// that they start.
//
// A Client talks to a Port, carries an Exchange up to a Stage, and then stops in one Way. Clients lists all
// combinations that a port's protocol allows.
//
// The clients have segments of 1,400 bytes and a small receive window, like a phone. With the defaults of loopback the
// kernel would buffer whole answers, and no server would ever wait for a client.
//
// Invariants: a client that stops at InBody or earlier has not sent its whole request. Run starts no goroutine,
// and its context's deadline bounds every wait.
//
// Limits: a request's body has at most maxBodyBytes.
package unreliable
