// Package certificate makes the certificate with which a measured system speaks TLS on this machine. Every system gets
// the same kind: ECDSA P-256, for 127.0.0.1, valid for a day for servers and clients, and signed by itself.
package certificate
