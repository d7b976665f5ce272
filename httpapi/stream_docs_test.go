package httpapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// examples returns the code blocks of docs/how-to/api/batches.md in a language, each with the text that follows it.
func examples(t *testing.T, language string) (blocks [][2]string) {
	t.Helper()
	text, err := os.ReadFile("../docs/how-to/api/batches.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, after := range strings.Split(string(text), "\n```"+language+"\n")[1:] {
		block, rest, _ := strings.Cut(after, "\n```\n")
		blocks = append(blocks, [2]string{block, rest})
	}
	if len(blocks) == 0 {
		t.Fatalf("docs/how-to/api/batches.md has no example in %s", language)
	}
	return blocks
}

// sellMany runs the Go example of docs/how-to/api/batches.md.
func sellMany(ctx context.Context, api *client.Client, seats client.Selection, answered func(*client.Outcome, error)) error {
	outcomes, err := api.Batch(ctx, []client.Operation{
		{Op: client.OpHold, Event: "opening", Key: "cart-83-click-1", Body: client.HoldRequest{Buyer: "b-83", Selection: seats}},
	})
	if err != nil {
		return err
	}
	hold, err := outcomes[0].Hold()
	if err != nil {
		return err
	}

	stream := api.Stream(client.StreamOptions{Outstanding: 1024})
	defer stream.Close(ctx) // waits for the answers
	confirm := client.Operation{Op: client.OpConfirm, Event: "opening", Body: client.ConfirmRequest{Hold: hold.Hold}}
	return stream.Send(ctx, confirm, func(o *client.Outcome, err error) { answered(o, err) })
}

// sells runs the Go example against an address.
func (h *harness) sells(address string) {
	h.t.Helper()
	api, err := client.New(client.Options{Endpoints: []string{address}})
	h.ok(err)
	defer api.Close()
	var order *client.Order
	h.ok(sellMany(h.ctx(), api, seats("A-1-1"), func(o *client.Outcome, failed error) {
		if err = failed; err == nil {
			order, err = o.Order()
		}
	}))
	if err != nil || order == nil {
		h.t.Fatal(order, err)
	}
}

func TestTheGoExampleOfStreamsSells(t *testing.T) {
	source, err := os.ReadFile("stream_docs_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, example := range examples(t, "go") {
		if !strings.Contains(strings.ReplaceAll(string(source), "\n\t", "\n"), "\n"+example[0]+"\n}") {
			t.Errorf("sellMany is not what docs/how-to/api/batches.md shows:\n%s", example[0])
		}
	}
	h := newHarness(t, 1)
	h.opening("opening")
	h.sells(h.urls[0])
}

// withoutAccessControl turns access control off, since requests through a proxy would need a key.
func withoutAccessControl(o *Options) { o.Auth = access.Off }

func TestStreamsWorkBehindAProxyThatPassesEveryPieceOn(t *testing.T) {
	h := newHarness(t, 1, withoutAccessControl)
	h.opening("opening")
	node, err := url.Parse(h.urls[0])
	h.ok(err)
	pass := httputil.NewSingleHostReverseProxy(node)
	pass.FlushInterval = -1
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).EnableFullDuplex()
		pass.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	h.urls[0] = proxy.URL
	h.talksThrough()
}

// talksThrough requires that operations sent to the first address are answered one by one.
func (h *harness) talksThrough() {
	h.t.Helper()
	k := h.stream(0, false)
	for i, seat := range []string{"A-1-2", "A-1-3", "A-1-4"} {
		k.say(streamOp(i, "hold", "opening", `{"seats":["`+seat+`"]}`))
		if o, ok := k.hear(); !ok || o.Status != http.StatusCreated {
			h.t.Fatalf("%+v", o)
		}
	}
	h.ok(k.send.Close())
	if o, ok := k.hear(); ok {
		h.t.Fatalf("%+v", o)
	}
	h.sells(h.urls[0])
}
