// Package gcpace keeps a busy program with a small heap from collecting garbage many times a second.
package gcpace
