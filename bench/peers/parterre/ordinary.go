package parterre

import (
	"bytes"
	"io"
	"net/http"

	"github.com/parterre/parterre/bench/wire"
)

// connection is a client's way to its node: a wire.Conn or an ordinaryConnection.
type connection interface {
	Do(*wire.Request) (*wire.Answer, error)
	Addr() string
	Move(addr string)
	Close()
}

// ordinaryConnection asks through net/http, as most programs do. It ignores the leader that an answer names.
type ordinaryConnection struct {
	addr   string
	client http.Client
}

func newOrdinaryConnection(addr string) *ordinaryConnection {
	return &ordinaryConnection{addr: addr, client: http.Client{Transport: &http.Transport{}, Timeout: requestTimeout}}
}

// Do sends a request with its key and its body.
func (c *ordinaryConnection) Do(r *wire.Request) (*wire.Answer, error) {
	// After an error net/http may still read the body, while the caller reuses its buffer.
	request, err := http.NewRequest(r.Method, "http://"+c.addr+string(r.Path), bytes.NewReader(bytes.Clone(r.Body)))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", string(r.Key))
	answer, err := c.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	return &wire.Answer{Status: answer.StatusCode, Body: body}, err
}

// Addr returns the node's address.
func (c *ordinaryConnection) Addr() string { return c.addr }

// Move sends later requests to another node.
func (c *ordinaryConnection) Move(addr string) { c.addr = addr }

// Close closes the connection.
func (c *ordinaryConnection) Close() { c.client.CloseIdleConnections() }
