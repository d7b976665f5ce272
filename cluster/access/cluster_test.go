package access

import (
	"errors"
	"testing"
)

func TestAClusterAcceptsItsOwnTokensItsAncestorsAndUnnamedOnes(t *testing.T) {
	const root, child, sibling, grandchild = 0x0000_0011, 0x2222_2222, 0x3333_3333, 0xffff_ffff
	s, b, _ := shop(t)
	now := noon.UnixMilli()
	tableOf := func(lineage []uint32) *Table {
		table := compiled(t, s)
		table.Lineage = lineage
		return table
	}

	for name, c := range map[string]struct {
		issuer, checker []uint32
		want            error
	}{
		"its own":               {[]uint32{child, root}, []uint32{child, root}, nil},
		"its grandparent's":     {[]uint32{root}, []uint32{grandchild, child, root}, nil},
		"unnamed":               {nil, []uint32{child, root}, nil},
		"its descendant's":      {[]uint32{grandchild, child, root}, []uint32{root}, ErrOtherCluster},
		"its sibling's":         {[]uint32{sibling, root}, []uint32{child, root}, ErrOtherCluster},
		"an id that begins 000": {[]uint32{root}, []uint32{child}, ErrOtherCluster},
	} {
		issuer, checker := tableOf(c.issuer), tableOf(c.checker)
		buyer, buyerErr := issuer.SignBuyer(b, now)
		desk, deskErr := issuer.SignDesk(DeskToken{Events: "gala", ExpiresMillis: now + 1}, now)
		if err := errors.Join(buyerErr, deskErr); err != nil {
			t.Fatal(err)
		}

		_, buyerErr = checker.CheckBuyer(buyer, string(b.Event), now, new(Buffer))
		_, _, deskErr = checker.CheckDesk(desk, now)
		if !errors.Is(buyerErr, c.want) || !errors.Is(deskErr, c.want) {
			t.Errorf("%s: %v and %v, want %v", name, buyerErr, deskErr, c.want)
		}
	}
}

func TestTheRandomNonceOfAnOlderBuyerTokenNamesNoCluster(t *testing.T) {
	if name := clusterOfNonce(0x8d3a_51c7_09e4_b26f); name != 0 {
		t.Errorf("it names %x", name)
	}
}
