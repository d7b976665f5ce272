// Package hosts tests a shop from the real package, on the hosts of internal/testing/testhosts: see `make test-hosts`.
package hosts
