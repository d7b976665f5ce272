// Package access tests sign-in, roles, scopes, several organisers, and what strangers can reach.
package access
