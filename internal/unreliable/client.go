package unreliable

import (
	"crypto/tls"
	"fmt"
)

// Port is a listener, and the way to talk to it.
type Port struct {
	Name     string
	Address  string // host:port
	Protocol Protocol
	TLS      *tls.Config // nil = no TLS
}

// Protocol is what a client speaks.
type Protocol int

// The protocols.
const (
	HTTP1 Protocol = iota
	HTTP2          // by prior knowledge, or with TLS by negotiation
	Peer           // of a node's peer port; its only exchange is Join
)

// Exchange is a request.
type Exchange struct {
	Name         string
	Method, Path string
	Header       map[string]string
	Body         string
	Chunked      bool // the body's length is not announced
	Endless      bool // the answer goes on for as long as the client stays
}

// Stage is the point at which a client stops.
type Stage int

// The stages, in their order.
const (
	BeforeFirstByte Stage = iota
	InHandshake           // of TLS, or else in the preface of HTTP/2
	BeforeFinished        // the server has answered the hello of TLS, and gets half of the client's reply
	InRecord              // of TLS, with the header
	InHeader
	BeforeBody
	InBody
	BeforeAnswer
	InAnswer
	Idle // after the whole answer
)

func (s Stage) String() string {
	return [...]string{
		"before the first byte", "in the handshake", "at the end of the handshake", "in a record", "in the header",
		"before the body", "in the body", "before the answer", "in the answer", "after the answer",
	}[s]
}

// Way is how a client stops.
type Way int

// The ways. After HalfClose, Silence and Cancel the client keeps its socket, and neither reads nor writes.
const (
	Reset Way = iota
	Close
	HalfClose
	Silence
	Cancel // resets the stream of HTTP/2
)

func (w Way) String() string {
	return [...]string{"reset", "close", "half-close", "silence", "cancel"}[w]
}

// Client is one sort of unreliable client.
type Client struct {
	Port     Port
	Exchange Exchange
	Stage    Stage
	Way      Way
}

func (c Client) String() string {
	return fmt.Sprintf("%s, %s: %s %s", c.Port.Name, c.Exchange.Name, c.Way, c.Stage)
}

// Clients returns a client for each exchange, stage and way that is possible at a port.
func Clients(p Port, exchanges ...Exchange) (all []Client) {
	for _, x := range exchanges {
		for stage := range Idle + 1 {
			for way := range Cancel + 1 {
				if c := (Client{p, x, stage, way}); c.isPossible() {
					all = append(all, c)
				}
			}
		}
	}
	return all
}

func (c Client) isPossible() bool {
	if c.Way == Cancel && (c.Port.Protocol != HTTP2 || c.Stage < BeforeBody || c.Stage == Idle) {
		return false // there is no open stream
	}
	switch c.Stage {
	case InHandshake:
		return c.Port.TLS != nil || c.Port.Protocol == HTTP2
	case BeforeFinished, InRecord:
		return c.Port.TLS != nil
	case BeforeBody, InBody:
		return c.Exchange.Body != ""
	case Idle:
		return !c.Exchange.Endless
	}
	return true
}
