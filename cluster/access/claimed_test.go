package access

import (
	"strings"
	"testing"
)

func TestTheClaimedBuyerIsReadFromTokensOfAnyLength(t *testing.T) {
	table := &Table{signers: []*signer{newSigner(&TokenKey{})}}
	for _, allotments := range []string{"", "press,members"} {
		token, err := table.SignBuyer(
			BuyerToken{Event: []byte("e"), Buyer: []byte("b-81"), Allotments: []byte(allotments)}, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := ClaimedBuyer(token); got != "b-81" {
			t.Fatalf("%q", got)
		}
		raw := new(Buffer).decode(token)
		for n := range raw {
			if got := ClaimedBuyer(BuyerPrefix + buyerEncoding.EncodeToString(raw[:n])); !strings.HasPrefix("b-8", got) {
				t.Errorf("%d bytes name %q", n, got)
			}
		}
	}
}
