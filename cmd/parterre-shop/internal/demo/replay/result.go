package replay

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The steps of a purchase that are measured.
const (
	waitingRoom = "waiting-room" // from the end of the line to the event's page
	eventPage   = "event-page"   // the page of an event
	seatMap     = "seat-map"     // its seat map; the first time with the scripts and the hall's drawing
	hold        = "hold"         // from the buyer's choice to the places
	cart        = "cart"         // from the seat map to the cart
	checkout    = "checkout"     // from the cart to the payment page
	ticketPage  = "ticket"       // from the payment to the tickets
	orderPage   = "order-page"   // the cart or the tickets once more
	mail        = "mail"         // from the tickets to the mail with them
	scan        = "scan"         // of a ticket at the gate

	wholePurchase = "purchase" // in a rush, from the event's page to the tickets; it has no budget
)

// Steps are all steps, in their order.
var Steps = []string{
	waitingRoom, eventPage, seatMap, hold, cart, checkout, ticketPage, orderPage, mail, scan,
}

// measured lists all that a result has times of.
var measured = append(slices.Clone(Steps), wholePurchase)

// Budgets are how long each step may take 99 of 100 buyers.
type Budgets map[string]time.Duration

// DefaultBudgets returns times that feel quick for steps in the shop alone, and bearable for steps that involve a bank.
func DefaultBudgets() Budgets {
	return Budgets{
		eventPage: 500 * time.Millisecond, seatMap: time.Second, hold: time.Second, cart: time.Second,
		checkout: 2 * time.Second, ticketPage: 3 * time.Second, orderPage: 500 * time.Millisecond,
		waitingRoom: linePatience, mail: time.Minute, scan: time.Second,
	}
}

// Result is what the buyers saw.
type Result struct {
	Seconds float64

	mu       sync.Mutex
	steps    map[string]*hdrhistogram.Histogram // in microseconds
	outcomes map[string]int                     // people
	errors   map[int]int                        // by status
	bought   map[string]time.Time               // when buyers had their tickets, by the order's page

	hasTrial bool // bought has the purchase of Try, whose buyer is not in outcomes
}

func newResult() *Result {
	r := &Result{
		steps: map[string]*hdrhistogram.Histogram{}, outcomes: map[string]int{}, errors: map[int]int{},
		bought: map[string]time.Time{},
	}
	for _, step := range measured {
		const maxMicros, digits = int64(time.Hour / time.Microsecond), 3
		r.steps[step] = hdrhistogram.New(1, maxMicros, digits)
	}
	return r
}

// time measures a step; "" = it is part of another one.
func (r *Result) time(step string, do func()) {
	began := time.Now()
	do()
	if step != "" {
		r.record(step, time.Since(began))
	}
}

func (r *Result) record(step string, took time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_ = r.steps[step].RecordValue(took.Microseconds()) // nobody waits for an hour
}

// sell counts an order whose buyer has the tickets.
func (r *Result) sell(order string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.bought[order] = time.Now()
}

func (r *Result) countError(status int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.errors[status]++
}

// Sold returns how many purchases led to tickets.
func (r *Result) Sold() int { return len(r.bought) }

func (r *Result) p99(step string) time.Duration {
	return time.Duration(r.steps[step].ValueAtQuantile(99)) * time.Microsecond
}

// Wait is how long people waited for a step.
type Wait struct {
	Step          string  `json:"step"`
	Times         int64   `json:"times"`
	MedianMillis  float64 `json:"median_millis"`
	P99Millis     float64 `json:"p99_millis"`
	SlowestMillis float64 `json:"slowest_millis"`
}

// Waits returns the times of all steps that were taken.
func (r *Result) Waits() (waits []Wait) {
	millis := func(micros int64) float64 { return float64(micros) / 1000 }
	for _, step := range measured {
		if h := r.steps[step]; h.TotalCount() > 0 {
			median, p99 := h.ValueAtQuantile(50), h.ValueAtQuantile(99)
			waits = append(waits, Wait{step, h.TotalCount(), millis(median), millis(p99), millis(h.Max())})
		}
	}
	return waits
}

// Broken returns the steps that took longer than their budgets.
func (r *Result) Broken(budgets Budgets) (steps []string) {
	for _, step := range Steps {
		if r.p99(step) > budgets[step] {
			steps = append(steps, step)
		}
	}
	return steps
}

// Errors returns how often buyers had to ask again, and why.
func (r *Result) Errors() (all []string) {
	for _, status := range slices.Sorted(maps.Keys(r.errors)) {
		name := fmt.Sprint("status ", status)
		if status == noAnswer {
			name = "no answer"
		}
		all = append(all, fmt.Sprintf("%s: %d times, and asked again", name, r.errors[status]))
	}
	return all
}

// Print writes what the buyers saw.
func (r *Result) Print(w io.Writer, budgets Budgets) {
	fmt.Fprintf(w, "In %.0f s, %s.\n", r.Seconds, r.People())
	if r.hasTrial {
		fmt.Fprintln(w, "The trial buyer is not among them, but counts in places, purchases, money, mails and calls.")
	}
	for _, e := range r.Errors() {
		fmt.Fprintln(w, e)
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "\nstep\ttimes\tmedian\tp99\tslowest\tbudget\t\t")
	for _, step := range Steps {
		h, note := r.steps[step], ""
		if h.TotalCount() == 0 {
			continue
		}
		if r.p99(step) > budgets[step] {
			note = "BROKEN"
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\t%s\t%s\t%s\t\n", step, h.TotalCount(), milliseconds(h.ValueAtQuantile(50)),
			milliseconds(h.ValueAtQuantile(99)), milliseconds(h.Max()), budgets[step], note)
	}
	_ = table.Flush() // to a reader's terminal
}

func milliseconds(micros int64) string { return fmt.Sprintf("%d ms", (micros+999)/1000) }

// Plural writes a number and the words that follow it, in the singular if the number is 1.
func Plural[N int | int64](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
