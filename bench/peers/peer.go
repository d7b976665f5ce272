package peers

import (
	"context"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// HoldTTL is how long a hold lasts in the comparison. Runs are shorter, so systems check for expiry but no hold
// expires.
const HoldTTL = 8 * time.Minute

// Special is Mode.Only of modes that serve a measurement of their own.
const Special = "special"

// Facts describe a system's guarantees as it is set up here.
type Facts struct {
	// Name is its name in --peers. Title is for readers.
	Name  string
	Title string
	// Copies is how many machines' disks have an order when it is answered.
	Copies int
	// Durability says when an answer is sent. CanLose says how an acknowledged order can still be lost.
	Durability string
	CanLose    string
	// Settings lists the settings that differ from the program's defaults.
	Settings []string
	// Modes are the ways to drive it.
	Modes []Mode
	// TLS says which of its connections are encrypted.
	TLS TLS
	// TriesProcessors is set if it heeds Setup.AllProcessors. A trial before the rounds then picks the better setting.
	TriesProcessors bool

	// Deprecated: use Server.Version. No release has set or read this field.
	Version string `json:"-"`
}

// Mode is one way to drive a system.
type Mode struct {
	Name  string
	Title string
	// System is set if the mode counts as a system of its own in tables, and names that system.
	System string
	// Transport is how orders reach it: report.Single, …
	Transport string
	// MostPerSecond is a generous upper bound of orders per second, so that enough events are created.
	MostPerSecond int
	// Only restricts the mode to one kind of work ("chosen", "best"), or with Special to a separate measurement; empty =
	// all kinds.
	Only string
	// Width is how many orders each client has under way, in a mode that the server drives itself; Clients is how many
	// clients there are, 0 leaves it to the run.
	Width   int
	Clients int
	// Pools are the numbers of connections to try. A trial before the rounds picks the best, so that an unsuitable pool
	// does not hold a system back. If Pools is empty, there is no trial.
	Pools []int
	// Web is set if a Fronted server puts a web server in front. A trial picks its processors, too.
	Web bool
	// Ordinary is set if the clients use net/http. Such a mode is compared only with other such modes.
	Ordinary bool

	// Deprecated: use Transport. Road counts if Transport is empty.
	Road Road `json:"-"`
}

// Setup is the environment that a peer runs in.
type Setup struct {
	// Dir is an empty directory that unprivileged accounts may pass through; the caller removes it.
	Dir  string
	Hall Hall
	// HoldTTL is how long a hold lasts, in whole seconds.
	HoldTTL time.Duration
	// AllProcessors gives each node all processors, and not only its share; see Facts.TriesProcessors.
	AllProcessors bool
	// Log gets the processes' output lines, for when something fails; called by many goroutines.
	Log func(process, line string)
}

// Peer is a system under one setting that can be started.
type Peer interface {
	Facts() Facts
	// Start starts it and waits until it serves. It returns ErrMissing if its program is not installed.
	Start(ctx context.Context, s Setup) (Server, error)
}

// Server is a running system. It is not safe for concurrent use, but each of its clients may run in its own goroutine.
type Server interface {
	// Version returns the version that the running program reports.
	Version() string
	// Fresh removes all events and makes new ones, numbered from 0, on sale with every seat free, for the mode. With best
	// they will be asked for the best available only, so that a system may have an index that serves it.
	Fresh(ctx context.Context, mode string, events int, best bool) error
	// Open makes clients of a mode with a pool of connections, one for each client if it is 0; they are closed by the
	// caller before the next Fresh.
	Open(ctx context.Context, mode string, clients, pool int) ([]Client, error)
	// Totals returns the server's own counts over all events.
	Totals(ctx context.Context) (Totals, error)
	// Close ends every process and waits.
	Close() error
}

// Client is one caller. It is not safe for concurrent use. An error ends the run; a refusal is not an error.
type Client interface {
	// Hold claims all of a party's seats or no seat, and sets its Outcome. For the best available it also sets its
	// Seats.
	Hold(ctx context.Context, p *Party) error
	// Confirm makes an order of a party that is Held. It returns ErrLost if it cannot.
	Confirm(ctx context.Context, p *Party) error
	Close() error
}

// Driver is a Server that drives some modes itself, because they do not fit a client with one step in flight.
type Driver interface {
	// Drives reports whether the server drives the mode itself.
	Drives(mode string) bool
	// Drive keeps clients × width orders in flight on the given connections for the duration, and then finishes them.
	// next fills in a party, or returns false when everything is sold. sold gets each acknowledged order. Both are
	// called concurrently.
	Drive(
		ctx context.Context, mode Mode, clients, pool int, d time.Duration, next func(*Party) bool, sold func(*Party),
	) (*Measured, error)
}

// Measured is the result of one measurement. Latencies are in microseconds per request of one step. Order covers both
// steps, and is empty if that was not measured. In an open loop all latencies count from the intended start.
type Measured struct {
	Orders, Tickets, Refused, Retried int64
	Elapsed                           time.Duration
	Processor                         time.Duration // processor time that the servers used, if a Driver knows it
	Hold, Confirm, Order              *hdrhistogram.Histogram

	// Requests counts the calls of Client.Hold and Client.Confirm.
	//
	// Deprecated: use the counts of Hold and Confirm.
	Requests int64 `json:"-"`
}

// Metered is a Server that knows the processor time of its processes in sum. It is not asked if it is Local.
type Metered interface {
	ProcessorTime() (time.Duration, error)
}

// Local is a Server whose processes run on this machine, or a Client of a web server that does.
type Local interface {
	// PIDs returns a process id for each server that would have a machine of its own. Children count with their parent.
	PIDs() []int
}

// Fronted is a Server with modes that run behind a web server.
type Fronted interface {
	// SetWebProcessors gives the web server of each later Open all processors, or a node's share of them.
	SetWebProcessors(all bool)
}

// NewMeasured returns an empty measurement.
func NewMeasured() *Measured {
	return &Measured{Hold: NewHistogram(), Confirm: NewHistogram(), Order: NewHistogram()}
}

// Add adds a concurrent measurement.
func (m *Measured) Add(o *Measured) {
	m.Orders += o.Orders
	m.Tickets += o.Tickets
	m.Refused += o.Refused
	m.Retried += o.Retried
	m.Requests += o.Hold.TotalCount() + o.Confirm.TotalCount()
	m.Hold.Merge(o.Hold)
	m.Confirm.Merge(o.Confirm)
	m.Order.Merge(o.Order)
}

// maxMicros is the largest value of a histogram. Longer times are recorded as this value.
const maxMicros = 60_000_000

// NewHistogram returns a histogram for 1 µs to 60 s with three digits.
func NewHistogram() *hdrhistogram.Histogram { return hdrhistogram.New(1, maxMicros, 3) }

// Record puts a latency into a histogram of NewHistogram.
func Record(h *hdrhistogram.Histogram, d time.Duration) {
	_ = h.RecordValue(min(max(1, d.Microseconds()), maxMicros)) // it is in range
}

// Outcome is the result of a party's hold.
type Outcome uint8

// A party holds its seats, or was refused because a seat is taken or too few are left.
const (
	Refused Outcome = iota
	Held
)

// MaxParty is the largest party.
const MaxParty = 4

// Party is one pending order. The driver owns it between Hold and Confirm. Its memory is reused.
type Party struct {
	// Number is unique within the run, counts up and is never 0; a driver may use it as the hold's id.
	Number int64
	Event  int
	// Quantity is 1 to MaxParty. Seats are the wanted neighbours, ascending. Empty Seats ask for the best available,
	// and the driver then fills them in.
	Quantity int
	Seats    []int32
	Outcome  Outcome
	// Token is the driver's own, for the confirmation.
	Token []byte
	// Retried counts the requests that were retried with the same key, after an unknown outcome or back-pressure.
	Retried int

	seats [MaxParty]int32 // backing array of Seats
}

// Reset empties the party for its next use and keeps its memory.
func (p *Party) Reset() {
	p.Number, p.Event, p.Quantity, p.Outcome, p.Retried = 0, 0, 0, Refused, 0
	p.Seats, p.Token = p.seats[:0], p.Token[:0]
}

// Totals are a server's own account.
type Totals struct {
	Orders  int64
	Tickets int64
	// Twice counts seats that more than one order has.
	Twice int64
}
