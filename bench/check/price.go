package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// oldPriceLife is how long after its deadline a hold can be paid although its seats have become dearer.
const oldPriceLife = 30 * time.Minute

// priceBook follows the prices of a sale from revision to revision.
type priceBook struct {
	*sale
	prices     []int64  // by category
	categories []uint32 // by seat
	kept       map[takenSeat]history.Fare
	bills      map[history.ID]bill
	// mayHaveChanged are the holds and orders that an operation of unknown outcome names.
	mayHaveChanged map[history.ID]bool
	// doubtful are the seats that an operation of unknown outcome may have added, at an unknown revision.
	doubtful map[takenSeat]bool
	// knownUntil is when the first change of prices with an unknown outcome was called.
	knownUntil int64
}

// takenSeat is a seat of a hold or order.
type takenSeat struct {
	id   history.ID
	seat uint32
}

// checkPrices checks that each seat has the fare of the revision at which it was taken, and that totals are right.
func (s *sale) checkPrices() {
	b := &priceBook{
		sale: s, prices: slices.Clone(s.Terms.Prices), categories: slices.Clone(s.chart.CategoryOf),
		kept: map[takenSeat]history.Fare{}, doubtful: map[takenSeat]bool{}, knownUntil: history.Forever,
		bills: map[history.ID]bill{}, mayHaveChanged: map[history.ID]bool{},
	}
	for _, o := range s.ops {
		if o.Outcome == history.Unknown {
			b.noteDoubts(o)
		}
	}
	for _, o := range s.ops {
		switch {
		case o.Code == history.CodeTotalMismatch:
			b.checkMismatch(o)
		case o.Outcome != history.Done:
		case o.Kind.Reprices():
			b.reprice(o)
		case len(o.Fares) > 0 && len(o.Fares) == len(o.Given):
			b.checkFares(o)
			b.checkTotal(o)
			b.checkOldPrice(o)
		}
	}
}

func (b *priceBook) noteDoubts(o *history.Op) {
	b.mayHaveChanged[o.ID], b.mayHaveChanged[o.From] = true, true
	switch {
	case o.Kind.Reprices():
		b.knownUntil = min(b.knownUntil, o.Called)
	case takesPlaces(o):
		for _, p := range o.Asked {
			b.doubtful[takenSeat{o.ID, p.Number}] = true
		}
	}
}

func (b *priceBook) reprice(o *history.Op) {
	for _, f := range o.Fares {
		switch {
		case int(f.Category) >= len(b.prices), slices.ContainsFunc(o.Asked, b.isNoSeat):
			b.broken(rules.Price, o, "a category or seat that the chart does not have was accepted")
		case o.Kind == history.KindSetPrices:
			b.prices[f.Category] = f.Price
		default:
			for _, p := range o.Asked {
				b.categories[p.Number] = f.Category
			}
		}
	}
}

func (b *priceBook) isNoSeat(p history.Place) bool { return int(p.Number) >= len(b.categories) }

// inForce returns the fare of a free seat at an operation's revision.
func (b *priceBook) inForce(o *history.Op, p history.Place) (f history.Fare, known bool) {
	if b.isNoSeat(p) || o.Revision == 0 || o.Returned >= b.knownUntil {
		return f, false
	}
	category := b.categories[p.Number]
	return history.Fare{Category: category, Price: b.prices[category]}, true
}

func (b *priceBook) keptBy(id history.ID, p history.Place) (f history.Fare, known bool) {
	seat := takenSeat{id, p.Number}
	f, known = b.kept[seat]
	return f, known && !b.doubtful[seat] && !b.isNoSeat(p)
}

// due returns the fare that a place must have in an answer.
func (b *priceBook) due(o *history.Op, p history.Place) (f history.Fare, known bool) {
	if o.Kind == history.KindSplit {
		return b.keptBy(o.From, p)
	}
	i := slices.Index(joining(o), p)
	if i < 0 {
		return b.keptBy(o.ID, p)
	}
	f, known = b.inForce(o, p)
	if isSwap := o.Kind == history.KindChangeOrder && i < len(o.Taken); isSwap {
		bought, isKept := b.keptBy(o.ID, o.Taken[i])
		if !isKept || bought.Category == f.Category {
			return bought, known && isKept
		}
	}
	return f, known
}

func (b *priceBook) checkFares(o *history.Op) {
	for i, p := range o.Given {
		due, known := b.due(o, p)
		b.kept[takenSeat{o.ID, p.Number}] = o.Fares[i]
		if !known {
			b.result.Skipped(rules.Price, 1, "they are no seats, or depend on an unknown outcome")
			continue
		}
		b.result.Checked(rules.Price, 1)
		if o.Fares[i] != due {
			b.broken(rules.Price, o, "%s costs %s, and must cost %s", b.chart.Label(p.Number), b.describe(o.Fares[i]),
				b.describe(due))
		}
	}
}

// checkOldPrice checks that a very late payment has not bought seats for less than they cost by then.
func (b *priceBook) checkOldPrice(o *history.Op) {
	late := time.Duration(b.lateness[o])
	if late <= oldPriceLife {
		return
	}

	var fares []history.Fare
	for _, p := range o.Given {
		f, known := b.inForce(o, p)
		if !known {
			return
		}
		fares = append(fares, f)
	}
	if paid, due := b.Terms.Total(o.Fares), b.Terms.Total(fares); paid < due {
		b.broken(rules.Price, o, "a payment %s after its hold's deadline bought seats for %d that cost %d by then",
			late.Round(time.Second), paid, due)
	}
}

func (b *priceBook) describe(f history.Fare) string {
	if int(f.Category) >= len(b.chart.Categories) {
		return fmt.Sprintf("%d in an unknown category", f.Price)
	}
	return fmt.Sprintf("%d in category %s", f.Price, b.chart.Categories[f.Category])
}
