package connection

import (
	"bytes"
	"io"
	"net/http"

	"github.com/parterre/parterre/bench/wire"
)

// Connection is a client's way to its server: a wire.Conn, or the result of Ordinary.
type Connection interface {
	Do(*wire.Request) (*wire.Answer, error)
	Addr() string
	Move(addr string)
	Close()
}

// ordinary asks through net/http, as most programs do.
type ordinary struct {
	scheme, addr string
	client       http.Client
}

// Ordinary returns a connection of net/http, with the options' timeout and TLS. It ignores the leader that an answer
// names.
func Ordinary(addr string, o wire.Options) Connection {
	c := &ordinary{
		scheme: "http://", addr: addr,
		client: http.Client{Transport: &http.Transport{TLSClientConfig: o.TLS}, Timeout: o.Timeout},
	}
	if o.TLS != nil {
		c.scheme = "https://"
	}
	return c
}

// Do sends a request with its key and its body.
func (c *ordinary) Do(r *wire.Request) (*wire.Answer, error) {
	// After an error net/http may still read the body, while the caller reuses its buffer.
	request, err := http.NewRequest(r.Method, c.scheme+c.addr+string(r.Path), bytes.NewReader(bytes.Clone(r.Body)))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if len(r.Key) > 0 {
		request.Header.Set("Idempotency-Key", string(r.Key))
	}
	answer, err := c.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	return &wire.Answer{Status: answer.StatusCode, Body: body}, err
}

// Addr returns the node's address.
func (c *ordinary) Addr() string { return c.addr }

// Move sends later requests to another node.
func (c *ordinary) Move(addr string) { c.addr = addr }

// Close closes the connection.
func (c *ordinary) Close() { c.client.CloseIdleConnections() }
