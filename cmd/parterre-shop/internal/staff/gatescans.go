package staff

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// scan is a code that a visitor has shown at a gate.
type scan struct {
	ID   string     `json:"id"` // chosen at the gate: a scan counts once, however often it is sent
	Code string     `json:"code"`
	Gate string     `json:"gate"`
	At   *time.Time `json:"at"` // by the phone's clock
	// Offline means that the phone let the visitor in without a connection.
	Offline bool `json:"offline"`
	// Out means that the visitor leaves, and may come in again.
	Out bool `json:"out"`

	result string // a key of gateWords
	ticket client.Ticket
	marks  []string // of the events that the code may be for
	other  string   // title of the event that the ticket is for
}

// scanAnswer is what a steward reads.
type scanAnswer struct {
	ID    string `json:"id"`
	Good  bool   `json:"good"`
	Word  string `json:"word"`
	More  string `json:"more"`
	Place string `json:"place"`
	// Holder has the name on the ticket, and the other answers that are for the gate.
	Holder string `json:"holder,omitempty"`
	// Ticket is the name that the code has; "" = it has none.
	Ticket string `json:"ticket,omitempty"`
	// Open means that the outcome is unknown. The scan can be sent again.
	Open bool `json:"open,omitempty"`
}

// The results of a scan, besides the cluster's codes and its reasons for voiding a ticket.
const (
	scanGood    = "good"
	scanOut     = "out"
	scanNewer   = "newer" // than the list of a phone without a connection
	scanForged  = "forged"
	scanGarbled = "garbled" // by a keyboard
	scanOther   = "other_event"
	scanUnknown = "unknown"
	scanUnpaid  = "unpaid"
)

// noGate is the key in gateWords of the words for a gate that has no name.
const noGate = "no_gate"

// gateWords are what a steward reads first, and what helps. Phones have them, too.
var gateWords = map[string][2]string{
	scanGood:    {"Come in", ""},
	scanOut:     {"Checked out", "This ticket can come in again."},
	scanNewer:   {"Come in", "Sold after this phone loaded its list."},
	scanOther:   {"Other event", "This is for {event}."},
	scanForged:  {"Not a real ticket", "This shop has not made the code. Send them to the box office."},
	scanGarbled: {"The code is not readable", "Type what stands below it. Set scanner and device to the same keyboard."},
	scanUnknown: {"Nobody knows yet", "The cluster does not answer. Scan it again."},
	scanUnpaid:  {"The invoice is not paid", "Send them to the box office."},

	"cancelled": {"Returned", "It was given back. This needs another ticket."},
	"changed":   {"Exchanged", "The buyer has another place. The new code counts."},
	"split":     {"Passed on", "It has a new owner. The new code counts."},

	noGate: {"without a name", ""},

	client.CodeAlreadyInside:  {"Already in", "Since {since}, at gate {gate}. Send them to the box office."},
	client.CodeEventCancelled: {"The event is cancelled", "Nobody comes in."},
	client.CodeDoorsClosed:    {"Too early", "Doors open at {since}."},
	client.CodeUnknownTicket:  {"No ticket of this event", "Look for the place in the list of tickets."},
}

// gateTexts returns gateWords in the user's language.
func (v *Visit) gateTexts() map[string][2]string {
	texts := map[string][2]string{}
	for result, text := range gateWords {
		texts[result] = [2]string{v.T(text[0]), v.T(text[1])}
	}
	return texts
}

func (v *Visit) gateName(gate string) string { return cmp.Or(gate, v.T(gateWords[noGate][0])) }

// gatePlace returns a ticket's place with its type, as stewards read it.
func (v *Visit) gatePlace(e *catalog.Event, label string, isArea bool, ticketType string) string {
	place := e.PlaceName(v.Words, label, isArea).String()
	if ticketType != "" {
		place += " · " + v.Type(ticketType)
	}
	return place
}

// refusals are final: a retry gets the same answer.
var refusals = []string{
	client.CodeAlreadyInside, client.CodeTicketVoid, client.CodeEventCancelled, client.CodeDoorsClosed,
	client.CodeUnknownTicket,
}

const maxScanBytes = 1 << 20

// takeScans takes scans from phones: a single scan that a steward waits for, or the offline scans of the last hours. An
// empty list tests the connection.
func (v *Visit) takeScans(e *catalog.Event) error {
	var scans []scan
	err := json.Unmarshal(form.Bytes(v.R), &scans)
	if _, is := errors.AsType[*json.SyntaxError](err); is {
		return &form.Error{Status: http.StatusBadRequest}
	}
	if err != nil || len(scans) > client.MaxBatch {
		return invalid("This is no list of at most 1,000 scans.")
	}
	answers, err := v.decideScans(e, scans)
	if err != nil {
		return err
	}
	v.W.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(v.W).Encode(answers)
}

// decideScans asks the cluster to decide scans. Offline scans are asked about like any other, since the phone may have
// asked before and missed the answer. If the cluster refuses a visitor who is already inside, it records that.
func (v *Visit) decideScans(e *catalog.Event, scans []scan) ([]scanAnswer, error) {
	var readable []*scan
	for i := range scans {
		if err := v.readCode(e.Key(), &scans[i]); err != nil {
			return nil, err
		}
		if v.refuseUnpaid(e.Key(), &scans[i]); scans[i].result == "" {
			readable = append(readable, &scans[i])
		}
	}
	if err := v.checkIn(e.Key(), readable, false); err != nil {
		return nil, err
	}
	refused := slices.DeleteFunc(readable, func(s *scan) bool { return !slices.Contains(refusals, s.result) })
	if err := v.describeRefused(e.Key(), refused); err != nil {
		return nil, err
	}
	happened := slices.DeleteFunc(refused, func(s *scan) bool { return !s.Offline })
	if err := v.checkIn(e.Key(), happened, true); err != nil {
		return nil, err
	}
	if err := v.nameOthers(e.Key(), scans); err != nil {
		return nil, err
	}
	answers := make([]scanAnswer, len(scans))
	for i := range scans {
		answers[i] = v.answerScan(e, &scans[i])
	}
	return answers, nil
}

// checkIn checks tickets in, or out. happened says that they were let in whatever the cluster says.
func (v *Visit) checkIn(event string, scans []*scan, happened bool) error {
	if len(scans) == 0 {
		return nil
	}
	operations := make([]client.Operation, len(scans))
	for i, s := range scans {
		body := client.Scan{Ticket: s.ticket.Ticket, Gate: s.Gate, At: s.At, Offline: happened}
		operations[i] = client.Operation{Op: client.OpCheckIn, Event: event, Key: s.ID, Body: body}
		switch { // another request needs another key
		case happened:
			operations[i].Key += "-happened"
		case s.Out:
			operations[i].Op = client.OpCheckOut
			operations[i].Key += "-out"
		}
	}
	outcomes, err := v.Core.Batch(v.R.Context(), operations)
	if err != nil {
		return err
	}
	for i, s := range scans {
		err := outcomes[i].Err()
		switch code := client.CodeOf(err); {
		case err == nil && happened: // it stays refused
		case err == nil:
			if s.result = scanGood; s.Out {
				s.result = scanOut
			}
			if err := json.Unmarshal(outcomes[i].Body, &s.ticket); err != nil {
				return err
			}
		case slices.Contains(refusals, code):
			s.result = code
		default:
			v.Log.Warn("a scan is not decided", "event", event, "error", err)
			s.result = scanUnknown
		}
	}
	return nil
}

// describeRefused reads what the cluster knows of refused tickets: since when their holders are inside, or why they are
// void.
func (v *Visit) describeRefused(event string, scans []*scan) error {
	const atOnce = 16
	all, ctx := errgroup.WithContext(v.R.Context())
	all.SetLimit(atOnce)
	for _, s := range scans {
		if s.result == client.CodeUnknownTicket {
			continue
		}
		all.Go(guard.Task(v.Log, "reading a refused ticket").Failing(func() error {
			read, err := v.Core.Ticket(ctx, event, s.ticket.Ticket)
			if err == nil {
				s.ticket = *read
			}
			if s.result == client.CodeTicketVoid {
				s.result = cmp.Or(s.ticket.Why, "cancelled")
			}
			return err
		}))
	}
	return all.Wait()
}

// answerScan puts a scan's result into words.
func (v *Visit) answerScan(e *catalog.Event, s *scan) scanAnswer {
	t := &s.ticket
	place := ""
	if label := cmp.Or(t.Seat, t.Table, t.Area); label != "" {
		place = v.gatePlace(e, label, t.Area != "", t.Type)
	}
	since := t.CheckedInAt
	if s.result == client.CodeDoorsClosed {
		since = e.DoorsOpenAt
	}
	clock := v.T("a moment ago")
	if since != nil {
		if clock = v.Clock(since.UnixMilli()); time.Until(*since).Abs() > 12*time.Hour {
			clock += " (" + v.ShortDay(since) + ")"
		}
	}
	fill := strings.NewReplacer("{since}", clock, "{gate}", v.gateName(t.Gate), "{event}", s.other)
	text := gateWords[s.result]
	return scanAnswer{
		ID: s.ID, Good: s.result == scanGood || s.result == scanOut, Open: s.result == scanUnknown,
		Word: v.T(text[0]), More: fill.Replace(v.T(text[1])), Place: place, Holder: v.holderOf(e, s), Ticket: t.Ticket,
	}
}
