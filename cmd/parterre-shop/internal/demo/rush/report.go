package rush

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
)

// Format is the version of a report's JSON.
const Format = 1

// Names of the databases.
const (
	SQLite     = "SQLite"
	PostgreSQL = "PostgreSQL"
)

// Report is the result of a run. The purchases of the warm-up are not in it.
type Report struct {
	Format        int    `json:"format"`
	Build         string `json:"build"` // as the shop names itself
	Database      string `json:"database"`
	ProviderLimit string `json:"provider_limit"`
	Cores         int    `json:"cores"`
	Buyers        int    `json:"buyers"` // at once

	ProviderDelayMillis int64 `json:"provider_delay_millis"`
	MailDelayMillis     int64 `json:"mail_delay_millis"`
	NoAttachments       bool  `json:"no_attachments"`

	EarlierPurchases int `json:"earlier_purchases"`
	PastEvents       int `json:"past_events"`

	Purchases      int     `json:"purchases"`
	Seconds        float64 `json:"seconds"`
	TicketsPerHour float64 `json:"tickets_per_hour"`
	// MailSeconds is how long after the last purchase the last mail came.
	MailSeconds float64 `json:"mail_seconds"`
	// ShopPeakBytes is the most resident memory of the shop until then.
	ShopPeakBytes int64 `json:"shop_peak_bytes"`

	// These figures are for one purchase. TotalMillis is the sum of shop, database and nodes, and is missing if the
	// database is on another machine. SQL is missing if the shop does not count it.
	ProcessorMillis map[string]float64 `json:"processor_millis"`
	TotalMillis     *float64           `json:"total_millis,omitempty"`
	SQL             *SQL               `json:"sql,omitempty"`
	ClusterCalls    float64            `json:"cluster_calls"`
	ProviderCalls   float64            `json:"provider_calls"`

	ProviderRefusals int           `json:"provider_refusals"` // calls beyond its limit
	Waits            []replay.Wait `json:"waits"`
	Room             *Room         `json:"room,omitempty"`
	Errors           []string      `json:"errors,omitempty"`   // that buyers met
	Problems         []string      `json:"problems,omitempty"` // none = money, tickets and mails agree
}

// Room is what visitors in a waiting room cost. Memory is resident bytes, by program.
type Room struct {
	Visitors    int              `json:"visitors"`
	Streams     int              `json:"streams"` // open at the end; the other visitors poll
	StreamsTo   string           `json:"streams_to"`
	BytesBefore map[string]int64 `json:"bytes_before"`
	Bytes       map[string]int64 `json:"bytes"` // the most, while all visitors were there
}

func (r *Room) print(w io.Writer) {
	fmt.Fprintf(w, "\n%d visitors waited: %d with a stream to the %s, and %d polled.\n", r.Visitors, r.Streams,
		r.StreamsTo, r.Visitors-r.Streams)
	fmt.Fprintln(w, "memory\tbefore\twith the visitors")
	for _, name := range slices.Sorted(maps.Keys(r.Bytes)) {
		fmt.Fprintf(w, "%s\t%d MiB\t%d MiB\n", name, r.BytesBefore[name]>>20, r.Bytes[name]>>20)
	}
}

// SQL is what a purchase asks of the database.
type SQL struct {
	Statements   float64 `json:"statements"`
	Transactions float64 `json:"transactions"`
}

// SetCost divides what was used between two readings by the purchases, of which there must be some.
func (r *Report) SetCost(before, after *Reading) {
	purchases, total := float64(r.Purchases), 0.0
	r.ProcessorMillis, r.SQL = map[string]float64{}, after.sqlSince(before, purchases)
	r.ClusterCalls = (after.calls - before.calls) / purchases
	for name, used := range after.used {
		r.ProcessorMillis[name] = float64(used-before.used[name]) / float64(time.Millisecond) / purchases
		if name != ownProgram {
			total += r.ProcessorMillis[name]
		}
	}
	if _, isMeasured := after.used[postgresProgram]; isMeasured || r.Database == SQLite {
		r.TotalMillis = &total
	}
}

// Print writes the report for people.
func (r *Report) Print(w io.Writer) {
	fmt.Fprintf(w, "%s on %s, %d cores, %d buyers at once, the provider's limit %s\n", r.Build, r.Database, r.Cores,
		r.Buyers, r.ProviderLimit)
	if r.ProviderDelayMillis+r.MailDelayMillis > 0 {
		fmt.Fprintf(w, "The provider took %d ms for a call, and the mail server %d ms for a mail.\n",
			r.ProviderDelayMillis, r.MailDelayMillis)
	}
	if r.NoAttachments {
		fmt.Fprintln(w, "The mails had links in place of attachments.")
	}
	if r.PastEvents > 0 {
		fmt.Fprintf(w, "The shop had %d earlier purchases and %d past events.\n", r.EarlierPurchases, r.PastEvents)
	}
	fmt.Fprintf(w, "%d purchases in %.1f s: %.1f a second, %.0f tickets an hour. The wait for mails took %.1f s.\n",
		r.Purchases, r.Seconds, float64(r.Purchases)/r.Seconds, r.TicketsPerHour, r.MailSeconds)
	fmt.Fprintf(w, "The shop had at most %d MiB of memory.\n", r.ShopPeakBytes>>20)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	r.printCost(table)
	fmt.Fprintln(table, "\nbuyers waited for\ttimes\tmedian\tp99\tslowest")
	for _, s := range r.Waits {
		fmt.Fprintf(table, "%s\t%d\t%.0f ms\t%.0f ms\t%.0f ms\n", s.Step, s.Times, s.MedianMillis, s.P99Millis,
			s.SlowestMillis)
	}
	if r.Room != nil {
		r.Room.print(table)
	}
	_ = table.Flush() // to a reader's terminal
	fmt.Fprintf(w, "\nThe provider refused %d calls for its limit.\n", r.ProviderRefusals)
	for _, e := range r.Errors {
		fmt.Fprintln(w, "Buyers met an error:", e)
	}
	if len(r.Errors) == 0 {
		fmt.Fprintln(w, "No buyer met an error.")
	}
	if len(r.Problems) == 0 {
		fmt.Fprintln(w, "Money, tickets and mails agree, purchase by purchase.")
	}
}

func (r *Report) printCost(w io.Writer) {
	fmt.Fprintln(w, "\na purchase takes\t")
	for _, name := range slices.Sorted(maps.Keys(r.ProcessorMillis)) {
		if name != ownProgram {
			fmt.Fprintf(w, "%s\t%.1f ms of processor time\n", name, r.ProcessorMillis[name])
		}
	}
	if r.TotalMillis == nil {
		fmt.Fprintln(w, "together\tunknown: PostgreSQL's processes are not on this machine")
	} else {
		fmt.Fprintf(w, "together\t%.1f ms\n", *r.TotalMillis)
	}
	fmt.Fprintf(w, "buyers, provider and mail server\t%.1f ms besides\n", r.ProcessorMillis[ownProgram])
	if r.SQL == nil {
		fmt.Fprintln(w, "SQL\tunknown: this build does not count its statements")
	} else {
		fmt.Fprintf(w, "SQL\t%.1f statements, %.1f transactions\n", r.SQL.Statements, r.SQL.Transactions)
	}
	fmt.Fprintf(w, "cluster\t%.1f calls\n", r.ClusterCalls)
	fmt.Fprintf(w, "payment provider\t%.1f calls\n", r.ProviderCalls)
}
