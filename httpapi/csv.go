package httpapi

import (
	"bufio"
	"encoding/csv"
	"iter"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// This file writes the lists of orders and holds (lists.go) as CSV files.

const (
	mediaCSV = "text/csv"
	// csvPiece is how much of a file is written at a time.
	csvPiece = 64 << 10
	// csvPause is the pause between two pieces, as a multiple of the time to make one. An export is not urgent and must
	// not delay holds, especially while the processors are busy.
	csvPause    = 10
	minCSVPause = 4 * time.Millisecond
	maxCSVPause = 100 * time.Millisecond
)

// Columns of the files; prices are in minor units, as everywhere. New columns go last, since programs may count them.
var (
	orderColumns = []string{
		"event", "order", "ticket", "state", "buyer", "reference", "kind", "place", "category", "price_minor_units",
		"currency", "created_at", "confirmed_at", "cancelled_at", "ticket_type", "fees_minor_units", "metadata",
		"ticket_metadata", "offered_at", "resold",
	}
	holdColumns = []string{
		"event", "hold", "state", "buyer", "kind", "place", "quantity", "category", "price_minor_units", "currency",
		"created_at", "expires_at", "ticket_type", "fees_minor_units", "metadata",
	}
)

// sendCSV streams the holds or orders that a query has found as one file. all has the matches of each event. The file's
// length is unlimited, and a slow reader is served as long as it keeps reading.
func (a *api) sendCSV(r *request, kind *listKind, all ...*listMatches) {
	if r.problem != nil {
		return
	}

	h := r.Writer.Header()
	h.Set("Content-Type", mediaCSV+"; charset=utf-8; header=present")
	h["Cache-Control"] = noStore
	r.Writer.WriteHeader(http.StatusOK)

	out := &throttledWriter{
		ResponseWriter: r.Writer, control: http.NewResponseController(r.Writer), timeout: a.limits.StreamWrite,
		begun: time.Now(),
	}
	file := &csvFile{Writer: csv.NewWriter(bufio.NewWriterSize(out, csvPiece))}
	file.UseCRLF = true
	_ = file.Write(kind.columns) // Error reports a failure below

	var ans seatmap.Answer
	for _, f := range all {
		file.event = f.event
		// Each number stands for a hold or order that the query has found. Read fills ans with it.
		for _, number := range f.numbers {
			f.Read(number, &ans)
			file.history = f.History(number)
			kind.rows(file, &ans)
			if file.Error() != nil {
				return // the client is gone
			}
		}
	}
	file.Flush()
}

// throttledWriter gives each piece of an answer its own deadline, and pauses after each.
type throttledWriter struct {
	http.ResponseWriter
	control *http.ResponseController
	timeout time.Duration
	begun   time.Time // when work on the next piece began
}

func (w *throttledWriter) Write(b []byte) (int, error) {
	pause := csvPause * time.Since(w.begun) // measured before the write, so that a slow reader does not count as work
	if err := w.control.SetWriteDeadline(time.Now().Add(w.timeout)); err != nil {
		return 0, err
	}

	n, err := w.ResponseWriter.Write(b)
	time.Sleep(min(max(minCSVPause, pause), maxCSVPause))
	w.begun = time.Now()
	return n, err
}

// csvFile writes rows (RFC 4180).
type csvFile struct {
	*csv.Writer
	event string
	// history is the whole history of the order that is being written. Its answer may lack the oldest records.
	history iter.Seq[seatmap.Cancelled]
}

// orderRows writes a line for each ticket of an order, and then one for each ticket that was removed from it. There the
// column "state" says why it was removed.
func orderRows(f *csvFile, ans *seatmap.Answer) {
	order := ans.ID.String()
	metadata := metadataCells(ans.Metadata) // by ticket; NoTicket has the order's own
	created := timeText(createdAtMillis(ans))
	confirmed := timeText(ans.ConfirmedAtMillis)
	writeTicket := func(p *seatmap.Place, fees int64, state, cancelledAt string, isResold bool) {
		name := order + "-" + strconv.FormatUint(uint64(p.Ticket), 10)
		f.write(f.event, order, name, state, escapeFormula(ans.Buyer), escapeFormula(ans.Reference),
			kindWords[p.Kind], escapeFormula(p.Label), escapeFormula(p.Category), strconv.FormatInt(p.Price, 10),
			ans.Currency, created, confirmed, cancelledAt, escapeFormula(p.Type), strconv.FormatInt(fees, 10),
			metadata[seatmap.NoTicket], metadata[p.Ticket], timeText(p.OfferedAtMillis), strconv.FormatBool(isResold))
	}

	perOrder := orderFees(ans)
	for i := range ans.Places {
		const notCancelled, notResold = "", false
		writeTicket(&ans.Places[i], ticketFees(ans, &ans.Places[i])+perOrder, "confirmed", notCancelled, notResold)
		perOrder = 0 // only the first ticket carries it
	}

	for c := range f.history {
		if c.Why == seatmap.RemovedRepriced { // only its type or price has changed, so it gets no second line
			continue
		}
		state := wordOf(removalWords, int(c.Why))
		writeTicket(&c.Place, ticketFees(ans, &c.Place), state, timeText(c.AtMillis), c.Why == seatmap.RemovedResold)
	}
}

// holdRows writes a line for each seat and table, and for the places in an area. A line's price is that of one place,
// but its fees are those of all its places together.
func holdRows(f *csvFile, ans *seatmap.Answer) {
	hold := ans.ID.String()
	created := timeText(ans.ID.Millis())
	expires := timeText(ans.ExpiresAtMillis)
	metadata := metadataCells(ans.Metadata)[seatmap.NoTicket]

	perOrder := orderFees(ans)
	for i := range ans.Places {
		p := &ans.Places[i]
		fees := strconv.FormatInt(ticketFees(ans, p)*int64(p.Quantity)+perOrder, 10)
		f.write(f.event, hold, ans.State.String(), escapeFormula(ans.Buyer), kindWords[p.Kind], escapeFormula(p.Label),
			strconv.Itoa(int(p.Quantity)), escapeFormula(p.Category), strconv.FormatInt(p.Price, 10), ans.Currency,
			created, expires, escapeFormula(p.Type), fees, metadata)
		perOrder = 0 // only the first line carries it
	}
}

// orderFees returns the sum of a hold's or order's fees per order.
func orderFees(ans *seatmap.Answer) (sum int64) {
	for i := range ans.Fees {
		if ans.Fees[i].Per == seatmap.FeePerOrder {
			sum += ans.Fees[i].Amount
		}
	}
	return sum
}

// ticketFees returns the sum of the fees for one place.
func ticketFees(ans *seatmap.Answer, p *seatmap.Place) (sum int64) {
	for i := range ans.Fees {
		if f := &ans.Fees[i]; f.Per == seatmap.FeePerTicket && (p.Price > 0 || !f.PaidOnly) {
			sum += f.Each
		}
	}
	return sum
}

func (f *csvFile) write(cells ...string) { _ = f.Write(cells) } // sendCSV checks Error

// escapeFormula puts an apostrophe before a text that a spreadsheet would treat as a formula.
func escapeFormula(text string) string {
	first, _ := utf8.DecodeRuneInString(strings.TrimLeftFunc(text, unicode.IsSpace))
	if strings.ContainsRune("=+-@＝＋－＠", first) {
		return "'" + text
	}
	return text
}

// timeText formats a time as in JSON, or returns "" if it is not set.
func timeText(millis int64) string {
	if millis == 0 {
		return ""
	}
	return time.UnixMilli(millis).UTC().Format(body.TimeLayout)
}
