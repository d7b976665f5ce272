package peerport

import (
	"errors"
	"testing"
)

func TestADoorDecidesWhoComesIn(t *testing.T) {
	node, _ := testPort(t, func(o *Options) { o.Door = authorizer{"n3", 7} }, echo)
	removed, _ := testPort(t, func(o *Options) { o.Door = authorizer{"n2", 7} })
	if _, err := removed.DialNode(testContext(t), "n3", node.Addr().String(), KindLink); !errors.Is(err, ErrRemoved) {
		t.Errorf("a removed node got %v", err)
	}
}
