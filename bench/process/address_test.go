package process

import (
	"errors"
	"net"
	"runtime"
	"syscall"
	"testing"
)

// The kernel refuses the second reservation, so the refusal holds for other programs too.
func TestAnAddressStaysReservedWhileItsOwnerIsDown(t *testing.T) {
	address, err := FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		runtime.GC() // it closes forgotten sockets
		if err := reserve(address); !errors.Is(err, syscall.EADDRINUSE) {
			t.Fatalf("a second reservation of %s: got %v, want EADDRINUSE", address, err)
		}
		owner, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatalf("the owner cannot listen: %v", err)
		}
		if err := owner.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
