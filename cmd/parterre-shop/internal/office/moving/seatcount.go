package moving

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// A report ends with the fate of each ticket that its file names. A ticket is one place at one performance.

// partSeats is how many of the seats that stay on sale are stored in one part.
const partSeats = 5000

var errEndedHere = i18n.NewText("This order was imported earlier, but no longer has this seat here.")

// Named counts the tickets of a file, and those of them whose rows are left out.
type Named struct {
	All       int
	NotValid  int // past, refunded or expired
	CalledOff int // their performance is cancelled here
	Placeless int // staff have left their product out
}

// SeatCount has the fates of all other tickets of a file. Each ticket is in one of the first four numbers.
type SeatCount struct {
	Imported int // now, or by an earlier import
	NotFree  int // not imported, but nobody can buy the seat here
	Repeated int // not imported, and another row has made the seat count as on sale
	OnSale   int // not imported, and the seat is free or was not found; or paid, and only reserved here

	Paid, WithBarcode int // of the imported tickets of orders that agree with the file
	WithoutBarcode    RowList

	Reserved      int    // the tickets of new reservations that wait for a payment
	EndingSoon    int    // of Reserved
	FirstDeadline string // in the draft's language

	// These count the new reservations that keep their prices, those that get today's, and those of which nothing is paid
	// only because the file does not say what is owed.
	AtOldPrices, AtTodaysPrices, WhollyOwed int
	Owed                                    map[string]int64 // by currency, for AtOldPrices
}

// seatTally collects what a [SeatCount] needs from the items of a file.
type seatTally struct {
	SeatCount
	sold          map[[2]string]bool // the seats of new orders, by event and label
	others        []*item            // the orders that are not new
	uncoded       map[int]bool       // the rows of paid tickets that have no barcode
	firstDeadline int64
	owed          map[string]int64    // by the first event of each reservation
	counted       map[[2]string]int64 // the places that were found to stay on sale
	onSale        []Finding
}

func newSeatTally() *seatTally {
	return &seatTally{
		sold: map[[2]string]bool{}, uncoded: map[int]bool{}, counted: map[[2]string]int64{}, owed: map[string]int64{},
	}
}

func (t *seatTally) add(it *item) {
	if it.Order == nil {
		return
	}
	if it.State != New {
		// The copy lacks the customer, since a whole file may be kept.
		t.others = append(t.others, &item{State: it.State, Name: it.Name, ID: it.ID, Findings: it.Findings, Order: it.Order})
		return
	}

	until := it.Order.ReserveUntil
	awaitsPayment := until > 0 && !it.Order.keepsOnlySeats()
	if awaitsPayment {
		t.addDebt(it.Order)
	}
	for _, pl := range it.Order.Places {
		for evening, event := range pl.Events {
			t.Imported++
			t.sold[[2]string{event, spotOf(pl).label()}] = pl.Area == ""
			t.countBarcode(it, pl, evening)
		}
		if awaitsPayment {
			t.Reserved += len(pl.Events)
			t.EndingSoon += len(pl.Events) * store.Bit(time.Until(time.UnixMilli(until)) < soon)
			t.firstDeadline = min(cmp.Or(t.firstDeadline, until), until)
		}
	}
}

// addDebt counts a new reservation.
func (t *seatTally) addDebt(o *order) {
	t.WhollyOwed += store.Bit(o.Owed == nil)
	if !o.HasPrices {
		t.AtTodaysPrices++
		return
	}

	t.AtOldPrices++
	t.owed[o.Places[0].Events[0]] += o.ToPay
}

// countBarcode counts an imported ticket. A reservation gets its tickets when it is paid.
func (t *seatTally) countBarcode(it *item, pl *place, evening int) {
	if it.Order.ReserveUntil > 0 || it.State != New && it.State != Here {
		return
	}

	t.Paid++
	if len(pl.Barcodes[evening]) > 0 {
		t.WithBarcode++
	} else {
		t.uncoded[pl.Rows[evening]] = true
	}
}

// countSeats completes a tally that has all items, and stores it with the seats that stay on sale.
func (p *portion) countSeats(ctx context.Context, t *seatTally) error {
	for _, it := range t.others {
		if err := p.countOrder(ctx, t, it); err != nil {
			return err
		}
	}

	for _, row := range slices.Sorted(maps.Keys(t.uncoded)) {
		t.WithoutBarcode.add(row)
	}
	t.Owed = map[string]int64{}
	for event, sum := range t.owed {
		t.Owed[p.Performances[event].Currency] += sum
	}
	if t.firstDeadline > 0 {
		t.FirstDeadline = p.Words(p.Language).At(p.zone()).Date(new(time.UnixMilli(t.firstDeadline)))
	}

	// The parts count only once the draft is saved, so this step can be repeated.
	slices.SortStableFunc(t.onSale, func(a, b Finding) int { return a.Row - b.Row })
	for some := range slices.Chunk(t.onSale, partSeats) {
		list := &item{State: OnSale, Findings: some}
		if err := p.Sale.Store.Tx(p.writeItems(p.Draft, p.Part, []*item{list})); err != nil {
			return err
		}
		p.Report.add(list)
		p.Part++
	}
	p.Seats = &t.SeatCount
	return p.save(p.Draft)
}

// countOrder counts the tickets of an order that is not new.
func (p *portion) countOrder(ctx context.Context, t *seatTally, it *item) error {
	reasonFor := p.reasonsOf(it)
	count := func(m *mention, event string) (imported int, _ error) {
		free, err := p.freeAt(ctx, event)
		if err != nil {
			return 0, err
		}

		_, hasOffer := p.spare[event][m.spot().label()]
		imported = it.takeHeld(m, event, free[m.spot()] == 0 || hasOffer)
		t.Imported += imported
		onSale := take(it.Order.OnlyReserved, areaAt(event, m.spot().label()), m.Count-imported)
		onSale += p.countRest(t, it, m, event, m.Count-imported-onSale, free)
		if onSale > 0 {
			t.list(Finding{Row: m.Row, Name: it.Name, Purchase: it.ID, Seat: p.nameSeat(m, event), Count: onSale}, reasonFor)
		}
		return imported, nil
	}

	for _, pl := range it.Order.Places {
		for evening, event := range pl.Events {
			m := &mention{Row: pl.Rows[evening], Seat: pl.Seat, Area: pl.Area, Table: pl.Table, Count: 1}
			imported, err := count(m, event)
			if err != nil {
				return err
			}
			if imported > 0 {
				t.countBarcode(it, pl, evening)
			}
		}
	}

	for _, m := range it.Order.Unread {
		if len(m.Events) == 0 {
			t.list(Finding{Row: m.Row, Name: it.Name, Seat: m.Written, Count: m.Count}, reasonFor)
		}
		for _, event := range m.Events {
			if _, err := count(m, event); err != nil {
				return err
			}
		}
	}
	return nil
}

// countRest counts some tickets that are not imported, and returns how many of them leave a place on sale. A place
// that the plan lacks may be on sale under another name.
func (p *portion) countRest(t *seatTally, it *item, m *mention, event string, count int, free map[spot]int64) (onSale int) {
	s := m.spot()
	key := [2]string{event, s.label()}
	switch {
	case count == 0:
	case it.Order.IsOwn || len(free) == 0 || t.sold[key]:
		t.NotFree += count
	case s == spot{}:
		onSale = count
	case s.area == "" && t.counted[key] > 0:
		t.Repeated += count
	default:
		onSale = min(count, int(max(0, free[s]-p.Standing[areaAt(event, s.area)]-t.counted[key])))
		t.counted[key] += int64(onSale)
		t.NotFree += count - onSale
	}
	return onSale
}

// list adds places that stay on sale. The places of one row in one area share a line.
func (t *seatTally) list(f Finding, reasonFor func(row int) string) {
	t.OnSale += f.Count
	if last := len(t.onSale) - 1; last >= 0 && t.onSale[last].Row == f.Row && t.onSale[last].Seat == f.Seat {
		t.onSale[last].Count += f.Count
		return
	}

	f.State = OnSale
	f.Text = reasonFor(f.Row)
	t.onSale = append(t.onSale, f)
}

// reasonsOf returns a function that says why a row of an order is not imported.
func (d *Draft) reasonsOf(it *item) func(row int) string {
	byRow := map[int]string{}
	for _, f := range slices.Backward(it.Findings) {
		byRow[f.Row] = f.Text
	}

	return func(row int) string {
		switch {
		case byRow[row] != "":
			return byRow[row]
		case len(it.Findings) == 0:
			return d.say(errEndedHere)
		}
		return d.say(i18n.NewText("Row %s of the same order: %s", it.Findings[0].Row, it.Findings[0].Text))
	}
}

func (p *portion) nameSeat(m *mention, event string) string {
	e := p.Performances[event]
	return strings.TrimSpace(cmp.Or(m.spot().label(), m.Written) + " (" + cmp.Or(e.When, e.Title) + ")")
}
