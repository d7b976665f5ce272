package site

import (
	"net/http"
	"testing"
)

// unhashed are keys that leave an address as it is.
type unhashed struct{ Keys }

func (unhashed) HashAddress(address string) []byte { return []byte(address) }

func TestOneSubscriberIsOneOrigin(t *testing.T) {
	origin := func(address string) string {
		s := &Server{Keys: unhashed{}, AddressHeader: "Address"}
		return (&Visit{Server: s, R: &http.Request{Header: http.Header{"Address": {address}}}}).Origin()
	}
	for pair, isSame := range map[[2]string]bool{
		{"2001:db8::1", "2001:db8::2"}: true, {"2001:db8::1", "2001:db8:0:1::1"}: false,
		{"192.0.2.1", "192.0.2.2"}: false, {"192.0.2.1", "192.0.2.2, 192.0.2.1"}: true,
	} {
		if (origin(pair[0]) == origin(pair[1])) != isSame {
			t.Errorf("%v count as one: want %t", pair, isSame)
		}
	}
}
