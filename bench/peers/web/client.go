package web

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/parterre/parterre/bench/internal/connection"
	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/wire"
)

// running is a server that has been started.
type running struct {
	address string
	tls     *tls.Config // nil = plain HTTP
	pids    []int       // empty if the server is in this process
	end     func() error
}

// connect returns clients of the server. Closing the last of them ends the server.
func (r *running) connect(mode string, clients int) []peers.Client {
	others := make(chan struct{}, clients-1)
	list := make([]peers.Client, clients)
	for i := range list {
		list[i] = &client{server: r, others: others, conn: r.connection(mode)}
	}
	return list
}

// requestTimeout bounds one request.
const requestTimeout = 10 * time.Second

func (r *running) connection(mode string) connection.Connection {
	options := wire.Options{Timeout: requestTimeout, TLS: r.tls}
	if mode == Ordinary {
		return connection.Ordinary(r.address, options)
	}
	return wire.New(r.address, options)
}

// client is one connection, with one request under way.
type client struct {
	server *running
	others chan struct{} // has room for each client but the last that is closed
	conn   connection.Connection
	body   bytes.Buffer
}

var (
	holdsPath  = []byte("/holds")
	ordersPath = []byte("/orders")
	tokenField = []byte(`"token":`)
)

// post asks for a step of a party. The answer is valid until the next request.
func (c *client) post(path []byte, p *peers.Party) (*wire.Answer, error) {
	c.body.Reset()
	o := order{Event: p.Event, Number: p.Number, Quantity: p.Quantity, Seats: p.Seats, Token: string(p.Token)}
	if err := json.NewEncoder(&c.body).Encode(&o); err != nil {
		return nil, err
	}
	return c.conn.Do(&wire.Request{Method: wire.Post, Path: path, Body: c.body.Bytes()})
}

// Hold asks for a party's hold.
func (c *client) Hold(_ context.Context, p *peers.Party) error {
	a, err := c.post(holdsPath, p)
	if err != nil {
		return err
	}
	switch a.Status {
	case http.StatusCreated:
	case http.StatusConflict:
		p.Outcome = peers.Refused
		return nil
	default:
		return fmt.Errorf("%w: %d: %s", ErrAnswer, a.Status, a.Body)
	}
	p.Outcome = peers.Held
	if len(p.Seats) > 0 && !bytes.Contains(a.Body, tokenField) {
		return nil // the answer has no news
	}
	var o order
	err = json.Unmarshal(a.Body, &o)
	p.Seats, p.Token = append(p.Seats[:0], o.Seats...), append(p.Token[:0], o.Token...)
	return err
}

// Confirm makes an order.
func (c *client) Confirm(_ context.Context, p *peers.Party) error {
	a, err := c.post(ordersPath, p)
	switch {
	case err != nil:
		return err
	case a.Status == http.StatusGone:
		return peers.ErrLost
	case a.Status != http.StatusCreated:
		return fmt.Errorf("%w: %d: %s", ErrAnswer, a.Status, a.Body)
	}
	return nil
}

// PIDs returns the id of the server's process.
func (c *client) PIDs() []int { return c.server.pids }

// Close closes the connection. The last client also closes the server.
func (c *client) Close() error {
	c.conn.Close()
	select {
	case c.others <- struct{}{}:
		return nil
	default:
		return c.server.end()
	}
}
