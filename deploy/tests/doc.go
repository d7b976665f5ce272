// Package tests runs clusters from the real package, on the hosts of internal/testing/testhosts. `make test-hosts` runs
// the tests with the build tag hosts, and `make hosts-long` the tests with hostslong.
package tests
