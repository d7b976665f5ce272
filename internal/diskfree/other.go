//go:build !linux && !darwin && !freebsd

package diskfree

func measure(string) Room { return Room{} }
