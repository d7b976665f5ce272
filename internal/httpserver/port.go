package httpserver

import (
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const (
	// minWait is how long a connection waits for its client before it may have to make room. Without it, stalled
	// clients that reconnect would push out a buyer between connecting and sending.
	minWait = 250 * time.Millisecond
	// fullPatience is how long newcomers wait for room. Then they are refused at once, and can try another server.
	fullPatience = time.Second
	// roomPoll is how often a newcomer looks for room.
	roomPoll = 5 * time.Millisecond
	// maxCompared bounds the connections among which the longest wait is sought. On a larger port they are a sample.
	maxCompared = 1_024
)

type slots map[*Slot]struct{}

// port is a listener that limits its open connections, in total and for each address.
type port struct {
	net.Listener
	maxOpen, maxPerAddress atomic.Int64
	open                   atomic.Int64 // the size of all, for readers without the lock
	closed                 atomic.Bool
	encrypted              bool
	waitingBytes           atomic.Int64 // see streams.go
	unseenCost             unseenCost
	log                    *slog.Logger
	refused, cut           prometheus.Counter
	fullSince              time.Duration // used by Accept only; 0 = the last newcomer found room

	mu        sync.Mutex
	all       slots
	addresses map[netip.Addr]slots
}

func newPort(l net.Listener, o Options, log *slog.Logger) *port {
	p := &port{Listener: l, encrypted: o.TLS != nil, log: log, all: slots{}, addresses: map[netip.Addr]slots{}}
	p.setLimits(o.Connections, o.PerAddress)

	metrics := promauto.With(o.Registerer)
	labels := prometheus.Labels{"port": o.Name}
	p.refused = metrics.NewCounter(prometheus.CounterOpts{
		Name: "parterre_http_refused_connections_total", ConstLabels: labels,
		Help: "New connections that were refused because a limit was reached, " +
			"and no other connection could be closed to make room.",
	})
	p.cut = metrics.NewCounter(prometheus.CounterOpts{
		Name: "parterre_http_cut_connections_total", ConstLabels: labels,
		Help: "Idle, stalled or streaming connections that were closed to make room for other clients.",
	})
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_http_open_connections", Help: "Open connections.", ConstLabels: labels,
	}, func() float64 { return float64(p.open.Load()) })
	metrics.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_http_connections_limit",
		Help: "The maximum number of open connections on the port.", ConstLabels: labels,
	}, func() float64 { return float64(p.maxOpen.Load()) })
	return p
}

func (p *port) setLimits(limit, perAddress int) {
	if perAddress == 0 {
		perAddress = limit - limit/8
	}
	p.maxOpen.Store(int64(limit))
	p.maxPerAddress.Store(int64(perAddress))
}

// crowded reports whether seven eighths of the port are in use.
func (p *port) crowded() bool {
	limit := p.maxOpen.Load()
	return p.open.Load() >= limit-limit/8
}

// Network returns the address that limits count by. For IPv6 that is the /64, since one client owns all of it.
func Network(address netip.Addr) netip.Addr {
	address = address.Unmap().WithZone("")
	if !address.Is6() {
		return address
	}

	if translated.Contains(address) {
		bytes := address.As16()
		return netip.AddrFrom4([4]byte(bytes[12:]))
	}
	return netip.PrefixFrom(address, 64).Masked().Addr()
}

// translated is where a server with only IPv6 sees all its IPv4 clients (RFC 6052).
var translated = netip.MustParsePrefix("64:ff9b::/96")

// Accept returns the next connection for which there is room.
func (p *port) Accept() (net.Conn, error) {
	for {
		c, err := p.Listener.Accept()
		if err != nil {
			return nil, err
		}

		s := &Slot{port: p}
		if from, ok := c.RemoteAddr().(*net.TCPAddr); ok { // a Unix socket has one address
			s.address = Network(from.AddrPort().Addr())
		}
		own := s.Attach(c)
		if p.admit(s) {
			return own, nil
		}

		p.refused.Inc()
		_ = c.Close()
	}
}

// Close closes the listener. Open connections stay.
func (p *port) Close() error {
	p.closed.Store(true)
	return p.Listener.Close()
}

// admit makes room for a newcomer and adds it, or returns false.
func (p *port) admit(s *Slot) bool {
	for !p.closed.Load() {
		added, victim, state := p.add(s)
		if added {
			p.fullSince = 0
			return true
		}

		// The victim was chosen under the port's lock, and may have begun a request since. So cutAfter checks again.
		if victim != nil && victim.cutAfter(state, minWait) {
			p.cut.Inc()
			continue
		}

		switch {
		case !p.crowded(): // one address is at its limit, and must not make the other addresses wait
			return false
		case p.fullSince == 0:
			p.fullSince = now()
		case now()-p.fullSince > fullPatience:
			return false
		}
		time.Sleep(roomPoll)
	}
	return false
}

// add adds a connection if there is room. Otherwise it returns the connection that should make room, if there is any,
// and its state.
func (p *port) add(s *Slot) (added bool, victim *Slot, victimState state) {
	p.mu.Lock()
	defer p.mu.Unlock()

	// An address at its own limit makes room among its own connections.
	same := p.addresses[s.address]
	switch {
	case int64(len(same)) >= p.maxPerAddress.Load():
		victim, victimState = same.victim()
		return false, victim, victimState
	case int64(len(p.all)) >= p.maxOpen.Load():
		victim, victimState = p.all.victim()
		return false, victim, victimState
	case same == nil:
		same = slots{}
		p.addresses[s.address] = same
	}

	s.waits()
	same[s] = struct{}{}
	p.all[s] = struct{}{}
	p.open.Add(1)
	return true, nil, victimState
}

// victim returns the connection that should make room and its state, or nil.
func (among slots) victim() (*Slot, state) {
	// For each state, this has the number of connections, and the connection that has been in it longest.
	var oldest [states]struct {
		slot   *Slot
		waited time.Duration
		count  int
	}
	compared := 0
	at := now()
	for s := range among {
		state, waited := s.state(at)
		of := &oldest[state]
		of.count++
		if waited >= max(of.waited, minWait) {
			of.slot = s
			of.waited = waited
		}

		compared++
		if compared == maxCompared {
			break
		}
	}

	// A stream is cut only if no waiting connection can be cut, and streams have more than half of the port.
	if oldest[waiting].slot == nil && oldest[streaming].count > compared/2 {
		return oldest[streaming].slot, streaming
	}
	return oldest[waiting].slot, waiting
}

// remove frees a connection's slot, unless it is free.
func (p *port) remove(s *Slot) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.all[s]; !ok {
		return
	}

	delete(p.all, s)
	delete(p.addresses[s.address], s)
	if len(p.addresses[s.address]) == 0 {
		delete(p.addresses, s.address)
	}
	p.open.Add(-1)
}

// cutAll closes the connections that have been in a state for at least that long, and returns their number.
func (p *port) cutAll(in state, least time.Duration) (cut int) {
	// Closing a connection takes the lock, so the loop works on a copy.
	p.mu.Lock()
	all := slices.Collect(maps.Keys(p.all))
	p.mu.Unlock()

	for _, s := range all {
		if s.cutAfter(in, least) {
			cut++
		}
	}
	return cut
}
