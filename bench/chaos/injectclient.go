package chaos

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/internal/unreliable"
)

const (
	// A fault has minClients, and up to 50 more by its strength.
	minClients = 50
	// clientPatience bounds a client's way to the point at which it stops. The node may be frozen.
	clientPatience = 2 * time.Second
)

// breakClients sends unreliable clients to a node's three ports. Clients that keep their connection leave when the
// fault ends. The fault locks no node, so that such clients also meet a node that drains, freezes or starts.
func (w *world) breakClients(ctx context.Context, f Fault) (string, error) {
	some := w.currentVersion()
	if len(some) == 0 {
		return "", errSkipped
	}
	n := some[int(f.Pick)%len(some)]
	clients := unreliableClients(n)
	rand.New(rand.NewPCG(uint64(f.Pick), 0)).Shuffle(len(clients), func(i, j int) {
		clients[i], clients[j] = clients[j], clients[i]
	})
	clients = clients[:minClients+f.Strength/20]
	arriving, cancel := context.WithTimeout(ctx, clientPatience)
	defer cancel()
	var all sync.WaitGroup
	var arrived atomic.Int64
	for _, c := range clients {
		if w.key != "" {
			header := map[string]string{"Authorization": "Bearer " + w.key}
			maps.Copy(header, c.Exchange.Header)
			c.Exchange.Header = header
		}
		all.Go(func() {
			if s, err := c.Run(arriving); err == nil { // another fault may have stopped the node
				arrived.Add(1)
				sleep(ctx, f.For)
				s.Close()
			}
		})
	}
	all.Wait()
	return fmt.Sprintf("%s: %d of %d clients", n.Name, arrived.Load(), len(clients)), nil
}

// currentVersion returns the members whose process runs this version. In older releases, a connection that is reset in
// the middle of a request ends the node.
func (w *world) currentVersion() []*nodes.Node {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.members), func(n *nodes.Node) bool { return w.processes[n.Name].old })
}

// unreliableClients returns all sorts of client for a node. None of them completes a write, so the history needs no
// record of them. If a node carried out a request that broke off, the check would find places that nobody took.
func unreliableClients(n *nodes.Node) []unreliable.Client {
	name := eventName(0, 0)
	event := "/v1/events/" + name
	get := func(name, path string) unreliable.Exchange {
		return unreliable.Exchange{Name: name, Method: http.MethodGet, Path: path}
	}
	post := func(name, path, media, body string) unreliable.Exchange {
		header := map[string]string{"Content-Type": media}
		return unreliable.Exchange{Name: name, Method: http.MethodPost, Path: path, Header: header, Body: body}
	}
	read := `"op": "get_hold", "event": "` + name + `", "body": {"hold": "01JD3T5Z8Q6W4X2Y0V9K7M5N3P"}`
	sale := post("sale", event+"/orders", "application/json", `{"best_available": {"quantity": 1}}`)
	stream := post("stream", "/v1/stream", "application/x-ndjson", `{"id": 1, `+read+"}\n"+`{"id": 2, `+read+"}\n")
	live, export := get("live map", event+"/live"), get("export", event+"/orders")
	stream.Chunked, live.Endless, export.Header = true, true, map[string]string{"Accept": "text/csv"}
	batch := post("batch", "/v1/batch", "application/json", `{"operations": [{`+read+`}]}`)
	layout := get("layout", "/v1/charts/chaos/layout")

	var all []unreliable.Client
	for _, p := range []unreliable.Port{
		{Name: "HTTP/1.1", Address: n.HTTP}, {Name: "HTTP/2", Address: n.HTTP, Protocol: unreliable.HTTP2},
	} {
		all = append(all, unreliable.Clients(p, layout, batch, stream, live, export)...)
		all = append(all, slices.DeleteFunc(unreliable.Clients(p, sale), func(c unreliable.Client) bool {
			return c.Stage > unreliable.InBody
		})...)
	}
	admin := unreliable.Port{Name: "admin", Address: n.Admin}
	peer := unreliable.Port{Name: "peer", Address: n.Peer, Protocol: unreliable.Peer}
	return slices.Concat(all, unreliable.Clients(admin, get("health", "/readyz"), get("cluster", "/v1/cluster")),
		unreliable.Clients(peer, unreliable.Join))
}
