// Package roads keeps the retired field peers.Mode.Road equal to its successor, Transport.
package roads
