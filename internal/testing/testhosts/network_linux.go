package testhosts

import (
	"bytes"
	"context"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/parterre/parterre/internal/guard"
)

const (
	maxPacketBytes     = 1500
	maxPacketsInFlight = 8192 // in one direction of a wire
)

var networking = guard.Process("a test cannot go on without its network")

// network returns the file of the host's network namespace, which outlasts its boots.
func (h *Host) network() string { return h.lab.Dir + "/" + h.name + ".net" }

func (h *Host) plugIn() {
	h.lab.Shell(`touch "$1" && unshare --net="$1" sh -ec "ip link set lo up
			ip link add eth0 type veth peer name $2 netns 1
			ip address add $3/24 dev eth0
			ip link set eth0 up"
		ip link set $2 up`, h.network(), h.name, h.Address)
}

// Cut drops all packets from and to the host.
func (h *Host) Cut() {
	h.isCut.Store(true)
	h.lab.Shell(`ip link set $1 nomaster`, h.name)
}

// Reconnect ends a cut.
func (h *Host) Reconnect() {
	h.lab.Shell(`ip link set $1 master switch`, h.name)
	h.isCut.Store(false)
}

// inNetwork calls open in the host's network. A socket or device stays in the network in which it was opened.
func (h *Host) inNetwork(open func() error) error {
	namespace, err := os.Open(h.network())
	if err != nil {
		return err
	}
	defer func() { _ = namespace.Close() }()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return err
	}
	defer func() { _ = home.Close() }()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	defer func() {
		if err := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); err != nil {
			panic(err)
		}
	}()
	return open()
}

// Dial connects from the host to a numeric address, such as its own 127.0.0.1:8080.
func (h *Host) Dial(ctx context.Context, network, address string) (conn net.Conn, err error) {
	err = h.inNetwork(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}

// Listen opens a TCP port of the host for the test. It stays open when the host is replaced.
func (h *Host) Listen(address string) (listener net.Listener) {
	check(h.lab.t, h.inNetwork(func() (err error) {
		listener, err = net.Listen("tcp", address)
		return err
	}))
	return listener
}

// wire carries the IP packets between two hosts through the test, since not every kernel has netem.
type wire struct {
	a, b    *Host
	quality atomic.Pointer[quality]
}

type quality struct {
	delay time.Duration
	loss  float64
}

type packet struct {
	content []byte
	arrival time.Time
}

// Distance delays the packets between two hosts, and loses a share of them, such as 0.01, in each direction.
func (l *Lab) Distance(a, b *Host, oneWay time.Duration, loss float64) {
	if a.name > b.name {
		a, b = b, a
	}
	if w := l.wires[[2]*Host{a, b}]; w != nil {
		w.quality.Store(&quality{oneWay, loss})
		return
	}
	w := &wire{a: a, b: b}
	w.quality.Store(&quality{oneWay, loss})
	l.wires[[2]*Host{a, b}] = w
	ends := []*os.File{a.openTunnel(b), b.openTunnel(a)}
	for i, from := range ends {
		inFlight := make(chan packet, maxPacketsInFlight)
		random := rand.New(rand.NewPCG(uint64(len(l.wires)), uint64(i)))
		networking.Go(func() { w.accept(from, inFlight, random) })
		networking.Go(func() { w.deliver(inFlight, ends[1-i]) })
	}
}

// openTunnel returns a device that gets all of the host's packets for another host.
func (h *Host) openTunnel(to *Host) *os.File {
	t := h.lab.t
	var device int
	check(t, h.inNetwork(func() (err error) {
		device, err = unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
		return err
	}))
	request, err := unix.NewIfreq(to.name)
	check(t, err)
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	check(t, unix.IoctlIfreq(device, unix.TUNSETIFF, request))
	h.lab.Shell(`nsenter --net="$1" sh -ec "ip link set $2 up; ip route add $3 dev $2 src $4"`,
		h.network(), to.name, to.Address, h.Address)
	return os.NewFile(uintptr(device), to.name)
}

func (w *wire) accept(from *os.File, inFlight chan<- packet, random *rand.Rand) {
	defer close(inFlight)
	buffer := make([]byte, maxPacketBytes)
	for {
		length, err := from.Read(buffer)
		if err != nil {
			return
		}
		if q := w.quality.Load(); random.Float64() >= q.loss {
			inFlight <- packet{bytes.Clone(buffer[:length]), time.Now().Add(q.delay)}
		}
	}
}

func (w *wire) deliver(inFlight <-chan packet, to *os.File) {
	for p := range inFlight {
		time.Sleep(time.Until(p.arrival))
		if !w.a.isCut.Load() && !w.b.isCut.Load() {
			_, _ = to.Write(p.content) // a network may lose a packet
		}
	}
}
