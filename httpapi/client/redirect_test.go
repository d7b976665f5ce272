package client

import (
	"errors"
	"net/http"
	"strings"
	"testing"
)

func movedTo(n *node) answered {
	return answered{status: http.StatusTemporaryRedirect, header: map[string]string{"Location": n.URL + "/v1"}}
}

func TestTheKeyFollowsNoRedirectToAnotherServer(t *testing.T) {
	for name, own := range map[string]*http.Client{
		"the default client":        nil,
		"the caller's client":       {},
		"a client that follows all": {CheckRedirect: func(*http.Request, []*http.Request) error { return nil }},
	} {
		other := newNode(t, held) // another port of the same host
		c := newClient(t, Options{Key: "ptk_secret", HTTP: own}, newNode(t, movedTo(other)))
		_, ofHold := hold(c)
		_, ofRead := c.Event(t.Context(), "e")
		_, ofBatch := c.Batch(t.Context(), operations(1))
		for _, err := range []error{ofHold, ofRead, ofBatch} {
			if p, is := errors.AsType[*Problem](err); !is || !strings.Contains(p.Error(), "to "+other.URL) {
				t.Errorf("%s: the error does not name the redirect: %v", name, err)
			}
		}
		if n := other.asked(); n > 0 {
			t.Errorf("%s: the other server got %d requests", name, n)
		}
	}
}

func TestARedirectToAnEndpointIsFollowed(t *testing.T) {
	second := newNode(t, held)
	var meta Meta
	_, err := hold(newClient(t, Options{}, newNode(t, movedTo(second)), second), WithMeta(&meta))
	if err != nil || meta.Attempts != 1 || second.asked() != 1 {
		t.Errorf("%v after %d attempts", err, meta.Attempts)
	}
}
