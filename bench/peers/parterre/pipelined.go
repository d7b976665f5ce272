package parterre

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/pipeline"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/bench/wire"
)

// pipelined are requests that are written one behind the other.
type pipelined struct {
	*httpClient
	encoder *wire.Conn // is never dialled
}

// drivePipelined drives connections to all nodes in turn.
func (s *server) drivePipelined(ctx context.Context, connections int, w pipeline.Work) (*peers.Measured, error) {
	hosts := s.leaderFirst()
	return pipeline.Drive(ctx, connections, w, func(i int) (pipeline.Connection, error) {
		host := hosts[i%len(hosts)]
		conn, err := s.dial(host)
		protocol := pipelined{newHTTPClient(s, hosts, i, false), wire.New(host, wire.Options{})}
		return pipeline.Connection{Conn: conn, Protocol: protocol}, err
	})
}

func (s *server) dial(host string) (net.Conn, error) {
	if config := s.tls.Clone(); config != nil {
		return (&tls.Dialer{Config: config}).Dial("tcp", host)
	}
	return net.Dial("tcp", host)
}

func (c pipelined) Hold(b []byte, p *peers.Party) []byte {
	c.path(p.Event, "/holds")
	c.request.Body = appendHold(c.request.Body[:0], c.labels, p)
	return c.append(b, p, 'h')
}

func (c pipelined) Confirm(b []byte, p *peers.Party) []byte {
	c.path(p.Event, "/orders")
	c.request.Body = appendConfirm(c.request.Body[:0], p)
	return c.append(b, p, 'c')
}

// append appends the request with the key of the party's step. A retry keeps that key.
func (c pipelined) append(b []byte, p *peers.Party, step byte) []byte {
	c.request.Key = strconv.AppendInt(append(append(c.request.Key[:0], c.prefix...), step), p.Number, 36)
	return c.encoder.Append(b, &c.request)
}

func (c pipelined) Held(r *bufio.Reader, p *peers.Party) error {
	status, body, err := readAnswer(r)
	if err != nil {
		return err
	}
	return c.held(p, status, body)
}

func (c pipelined) Confirmed(r *bufio.Reader, _ *peers.Party) error {
	status, body, err := readAnswer(r)
	if err != nil {
		return err
	}
	return confirmed(status, body)
}

// readAnswer reads the next pipelined answer. The body is valid until the next call.
func readAnswer(r *bufio.Reader) (status int, body []byte, err error) {
	line, err := r.ReadSlice('\n')
	if err != nil {
		return 0, nil, err
	}
	const version, code = len("HTTP/1.1 "), len("201")
	if len(line) < version+code {
		return 0, nil, fmt.Errorf("%w: %q", ErrAnswer, line)
	}
	status, err = strconv.Atoi(string(line[version : version+code]))
	length := 0
	for err == nil {
		line, err = r.ReadSlice('\n')
		if len(line) <= len("\r\n") {
			break
		}
		if value, ok := bytes.CutPrefix(line, []byte("Content-Length: ")); ok && err == nil {
			length, err = strconv.Atoi(string(bytes.TrimSpace(value)))
		}
	}
	if err == nil {
		body, err = r.Peek(length)
		_, _ = r.Discard(len(body)) // they are there
	}
	if err == nil && again(status) {
		err = pipeline.ErrAgain
	}
	return status, body, err
}

// ProcessorTime returns the processor time that the nodes have used.
func (s *server) ProcessorTime() (total time.Duration, err error) {
	for _, n := range s.cluster.Nodes {
		used, nodeErr := process.ProcessorTime(n.PID())
		if nodeErr != nil {
			err = errors.Join(err, nodeErr)
			continue
		}
		total += used
	}
	return total, err
}
