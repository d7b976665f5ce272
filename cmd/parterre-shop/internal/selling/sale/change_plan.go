package sale

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// A [Plan] is the preview of a change of sold tickets. [Sale.Plan] builds it, and change_accept.go carries it out. It
// is built in this order:
//
//  1. beginPlan reads the orders from the core, lists the valid tickets, and takes those that the user has "ticked" on
//     the form.
//  2. A function for the kind of change, such as planRefund, completes the tickets. Add-ons such as parking may
//     "follow" them. It also notes the "obstacles", the reasons why the change is refused: the functions whose names
//     begin with refuse add them to the plan, and planning goes on.
//  3. planMoney (change_plan_money.go) works out the sums, and an "ending" for each order: what changes in that order.
//  4. sortEndings chooses the order that "decides". The core changes one order at a time. If it refuses the first, the
//     whole change is refused. If it refuses a later one, it is too late for that.
//  5. planEarlier adds the add-ons that an exchange has left on an earlier purchase.
//  6. refuseUnchecked deals with missing scans. Scans at the door are read from the "copy" of the cluster's orders in
//     the shop's database, which may be behind.

// planState is what a plan has read, and what the steps need to carry it out.
type planState struct {
	// old owns the tickets, and payer has paid for them. They differ after a transfer.
	old, payer *Purchase
	events     *eventCache
	families   orderFamilies // the payer's orders as they are now
	valid      []Ticket      // the valid tickets, from which the request chooses
	endings    []ending      // what changes in each order; the order that decides comes first
	funding    fundingChain  // the payer's money, and that of earlier purchases whose exchanged tickets paid for it
	replacements
	key        string // see [Plan.Key]
	isReleased bool   // it is an exchange that release 0.4.0 or an earlier one began, and keeps the old rules
	lacksScans bool   // the copy has not caught up in time, so the newest scans may be missing
}

// Plan returns what a change request would do with the tickets of a purchase and with its money. It changes nothing. A
// request that is refused gives a plan with obstacles. But a copy that is behind can give ErrBusy or ErrScansMissing as
// the error.
func (s *Sale) Plan(ctx context.Context, p *Purchase, request ChangeRequest) (*Plan, error) {
	pl, err := s.beginPlan(ctx, p, request)
	if err != nil {
		return nil, err
	}

	switch request.Kind {
	case ToRefund:
		err = s.planRefund(ctx, pl)
	case ToExchange:
		err = s.planExchange(ctx, pl)
	case ToTransfer:
		err = s.planTransfer(ctx, pl)
	case ToOtherSeats, ToTicketType:
		err = s.planReplacing(ctx, pl)
	case ToCancelDate:
		err = s.planCancellation(ctx, pl)
	default:
		err = fmt.Errorf("sale: no wish has the kind %q", request.Kind)
	}
	if err != nil {
		return nil, err
	}

	// The plan's tickets are known now. Work out the money, and the sequence in which the orders change.
	pl.Stays = where(pl.valid, func(t Ticket) bool { return !pl.Has(t.Name) })
	if err := s.planMoney(ctx, pl); err != nil {
		return nil, err
	}
	if err := pl.sortEndings(ctx); err != nil {
		return nil, err
	}

	// The orders of earlier purchases are added after the sorting, so that none of them becomes the order that decides.
	if err := s.planEarlier(ctx, pl); err != nil {
		return nil, err
	}

	if err := pl.refuseUnchecked(); err != nil {
		return pl, err
	}
	return pl, nil
}

// beginPlan reads the orders, and returns a plan with the ticked tickets.
func (s *Sale) beginPlan(ctx context.Context, p *Purchase, request ChangeRequest) (pl *Plan, err error) {
	pl = &Plan{Request: request, Currency: p.Currency, Becomes: map[string]Ticket{}}
	pl.old = p
	pl.isReleased = request.BeganMillis > 0 && isReleasedKey(request.Key)

	pl.payer = p
	for pl.payer.Payer != "" && !pl.isReleased { // the tickets may have been passed on several times
		if pl.payer, err = s.Find(ctx, pl.payer.Payer); err != nil {
			return nil, err
		}
	}
	pl.Payer = pl.payer.ID

	if pl.events, err = s.newEventCache(ctx); err != nil {
		return nil, err
	}
	if pl.families, err = s.readFamilies(ctx, pl.payer); err != nil {
		return nil, err
	}
	if err := s.readValid(ctx, pl); err != nil {
		return nil, err
	}

	pl.tick()
	return pl, nil
}

// readValid fills pl.valid with the tickets that pl.old owns according to the core, order by order, and by their places
// within each order. For a cancelled performance it includes those that were passed on, since they end, too.
func (s *Sale) readValid(ctx context.Context, pl *Plan) error {
	copied, err := s.Tickets(ctx, pl.old)
	if err != nil {
		return err
	}

	for _, o := range pl.families.orders() {
		if !pl.old.Owns(o) && pl.Request.Kind != ToCancelDate {
			continue
		}

		first := len(pl.valid)
		for _, place := range o.Places {
			t := Ticket{Event: o.Event, Name: place.Ticket, Place: labelOf(&place), Kind: kindOf(&place)}
			// The copy knows whether a ticket was used. It may be behind, so type and price come from the core.
			if at := slices.IndexFunc(copied, func(c Ticket) bool { return c.Name == t.Name }); at >= 0 {
				t = copied[at]
			}
			t.Category = place.Category
			t.Type = place.Type
			t.Price = place.Price
			pl.valid = append(pl.valid, t)
		}
		slices.SortStableFunc(pl.valid[first:], func(a, b Ticket) int { return CompareLabels(a.Place, b.Place) })
	}
	return nil
}

// labelOf returns the name of a place's seat, table or area. A place has only one of the three.
func labelOf(place *client.Place) string { return place.Seat + place.Table + place.Area }

func kindOf(place *client.Place) string {
	switch {
	case place.Area != "":
		return "area"
	case place.Table != "":
		return "table"
	}
	return "seat"
}

// tick fills pl.Tickets with the valid tickets that the request names: one by one, by their event, or by the key of an
// exchange (see [Plan.Key]). The request is refused if it names a ticket that is gone, or an event at which it has no
// ticket. Two requests may do the latter: the cancellation of a performance, and an exchange by staff of an order that
// has no tickets left (sellsAgain).
func (pl *Plan) tick() {
	request := &pl.Request
	names := slices.AppendSeq(slices.Clone(request.Tickets), maps.Keys(request.To))

	switch {
	case len(names) > 0:
		pl.include(names)
		if slices.ContainsFunc(names, func(name string) bool { return !pl.Has(name) }) {
			pl.refuse(ErrTicketsChanged)
		}
	case request.Event != "":
		pl.Tickets = where(pl.valid, func(t Ticket) bool { return t.Event == request.Event })
		if len(pl.Tickets) == 0 && request.Kind != ToCancelDate && !pl.sellsAgain() {
			pl.refuse(ErrTicketsChanged)
		}
	case request.Kind == ToExchange:
		pl.tickKey()
	default:
		pl.refuse(ErrNoneTicked)
	}
}

// include adds the valid tickets with these names to pl.Tickets, which keeps the sequence of pl.valid.
func (pl *Plan) include(names []string) {
	pl.Tickets = where(pl.valid, func(t Ticket) bool { return pl.Has(t.Name) || slices.Contains(names, t.Name) })
}

// refuse adds an obstacle.
func (pl *Plan) refuse(why error, tickets ...Ticket) {
	pl.Obstacles = append(pl.Obstacles, Obstacle{why, tickets})
}

// refuseIf adds an obstacle for the plan's tickets that meet a condition, if there are any.
func (pl *Plan) refuseIf(why error, isRefused func(Ticket) bool) {
	if refused := where(pl.Tickets, isRefused); len(refused) > 0 {
		pl.refuse(why, refused...)
	}
}

// where returns the tickets that meet a condition.
func where(tickets []Ticket, counts func(Ticket) bool) (some []Ticket) {
	for _, t := range tickets {
		if counts(t) {
			some = append(some, t)
		}
	}
	return some
}

// among returns a function that reports whether a ticket is one of some.
func among(tickets []Ticket) func(Ticket) bool {
	names := namesOf(tickets)
	return func(t Ticket) bool { return slices.Contains(names, t.Name) }
}

func namesOf(tickets []Ticket) (names []string) {
	for i := range tickets {
		names = append(names, tickets[i].Name)
	}
	return names
}

// orderOf returns the order that has a valid ticket.
func (pl *Plan) orderOf(ticket string) *client.Order {
	_, o := pl.families.find(ticket)
	return o
}

// soldIn returns the payer's line in which a valid ticket was sold.
func (pl *Plan) soldIn(t Ticket) *Line {
	l, _ := pl.families.find(t.Name)
	return l
}

// planRefund adds what ends together with the ticked tickets, and finds the obstacles of a refund.
func (s *Sale) planRefund(ctx context.Context, pl *Plan) error {
	// A buyer may have to return a subscription's place with all its evenings. Staff may return single evenings.
	if !pl.Request.ByStaff {
		if err := s.keepPlacesWhole(ctx, pl); err != nil {
			return err
		}
	}
	if err := s.addFollowers(ctx, pl); err != nil {
		return err
	}

	// An add-on that follows its tickets needs no right of its own to be returned.
	if !pl.Request.ByStaff {
		follows := among(pl.Followers)
		pl.refuseIf(ErrTooLate, func(t Ticket) bool { return pl.rightTo(t) == NoReturn && !follows(t) })
	}

	if err := s.refuseScanned(ctx, pl); err != nil {
		return err
	}
	return s.refuseCards(ctx, pl)
}

// rightTo returns how the buyer may return a ticket. If the request brings no rights, the buyer may return every ticket
// that does not come from a subscription.
func (pl *Plan) rightTo(t Ticket) Right {
	switch {
	case pl.Request.Rights != nil:
		return pl.Request.Rights[t.Name]
	case pl.soldIn(t).IsFromSeason():
		return NoReturn
	}
	return ReturnWithPlace
}

// planTransfer finds the obstacles of a transfer. Tickets cannot be passed on while they wait for an invoice to be
// paid, and a buyer cannot pass on tickets that are bound to that buyer.
func (s *Sale) planTransfer(ctx context.Context, pl *Plan) error {
	// HidesCodes means that the tickets' barcodes are withheld for an unpaid invoice. ErrUnpaid replaces any obstacle
	// that was found before.
	if pl.old.HidesCodes() || pl.old.SoldAt == 0 { // an order that is not settled may still be undone
		pl.Obstacles = []Obstacle{{Why: ErrUnpaid}}
	}

	if !pl.Request.ByStaff {
		err := s.checkUnbound(ctx, pl.old, pl.Names())
		if errors.Is(err, ErrBound) {
			pl.refuse(ErrBound)
		} else if err != nil {
			return err
		}
	}

	if err := pl.refuseCalledOff(ctx); err != nil {
		return err
	}
	if err := s.refuseInside(ctx, pl); err != nil {
		return err
	}
	return s.refuseCards(ctx, pl)
}

// refuseCalledOff refuses the tickets of cancelled events. The core lets such tickets end, but not change.
func (pl *Plan) refuseCalledOff(ctx context.Context) error {
	isCalledOff := map[string]bool{}
	for _, t := range pl.Tickets {
		e, err := pl.events.read(ctx, t.Event, client.Strong())
		if err != nil {
			return err
		}
		isCalledOff[t.Event] = e.IsCancelled()
	}

	pl.refuseIf(ErrCalledOff, func(t Ticket) bool { return isCalledOff[t.Event] })
	return nil
}

// refuseScanned adds an obstacle for tickets that were used. A buyer is refused every ticket that was ever scanned.
// Staff are refused only the tickets whose holders are inside now, and may override that.
func (s *Sale) refuseScanned(ctx context.Context, pl *Plan) error {
	switch {
	case !pl.Request.ByStaff:
		used, err := s.usedTickets(ctx, pl.old)
		if err != nil {
			return err
		}
		pl.refuseIf(ErrTicketUsed, among(used))
		return nil
	case pl.Request.AllTheSame: // staff have chosen to override check-ins
		return nil
	}
	return s.refuseInside(ctx, pl)
}

// refuseInside refuses the tickets whose holders are inside.
func (s *Sale) refuseInside(ctx context.Context, pl *Plan) error {
	inside, err := s.scannedOf(ctx, pl, pl.Tickets, stillInside)
	if err != nil {
		return err
	}
	pl.refuseIf(pl.errScanned(), among(inside))
	return nil
}

// errScanned returns the obstacle for a ticket that is checked in.
func (pl *Plan) errScanned() error {
	if pl.Request.ByStaff {
		return ErrInside
	}
	return ErrTicketUsed
}

// copyPatience is how long a plan waits for the newest scans. It is short, so that the box office can change single
// orders while the copy is stuck: the core checks those itself.
const copyPatience = 3 * time.Second

// whichScans says whether a scan still counts after its ticket was checked out.
type whichScans bool

const (
	everScanned whichScans = true
	stillInside whichScans = false
)

// scannedOf returns those of some tickets that were scanned, unless their event is cancelled. It reads the copy, since
// the shop's API key may not read tickets in the core. If the copy does not catch up within copyPatience, it answers
// from what the copy has, and sets pl.lacksScans.
func (s *Sale) scannedOf(ctx context.Context, pl *Plan, tickets []Ticket, which whichScans) ([]Ticket, error) {
	waiting, stop := context.WithTimeout(ctx, copyPatience)
	defer stop()

	var scanned []Ticket
	for _, o := range pl.families.orders() {
		own := where(tickets, isIn(o))
		if len(own) == 0 {
			continue
		}

		// A copy that is behind is no error here. refuseUnchecked decides whether the plan can do without its scans.
		if s.Copier.Await(waiting, o.Event) != nil {
			pl.lacksScans = true
		}

		names, err := s.Store.Texts(ctx, `select ticket from admissions where event = $1 and order_id = $2
			and (left_at is null or $4) and not exists (select 1 from events where event = $1 and state = $3)`,
			o.Event, o.Order, stateCancelled, which == everScanned)
		if err != nil {
			return nil, err
		}
		scanned = append(scanned, where(own, func(t Ticket) bool { return slices.Contains(names, t.Name) })...)
	}
	return scanned, nil
}

// refuseUnchecked refuses a plan that relies on the copy while the copy is behind. The cancellation of a performance
// fails, and its step is tried again. A buyer gets ErrBusy. Staff get an obstacle that they may override.
func (pl *Plan) refuseUnchecked() error {
	if !pl.lacksScans || !pl.reliesOnCopy() {
		return nil
	}

	switch {
	case pl.Request.Kind == ToCancelDate:
		return ErrScansMissing
	case !pl.Request.ByStaff:
		return ErrBusy
	case !pl.Request.AllTheSame:
		pl.refuse(ErrScansMissing)
	}
	return nil
}

// reliesOnCopy reports whether a missing scan could make a plan give money back wrongly. The core itself refuses
// tickets that are checked in, but that is not enough in two cases. In a refund of several orders, only the first order
// can refuse. And the core does not remember that an add-on was used once it has been checked out again.
func (pl *Plan) reliesOnCopy() bool {
	refundsSeveralOrders := pl.Request.Kind == ToRefund && len(pl.endings) > 1
	takesAddOnsAlong := !pl.Request.OnlyTicked && slices.ContainsFunc(pl.Followers, among(pl.Tickets))
	return refundsSeveralOrders || takesAddOnsAlong
}

// isIn returns a function that reports whether a ticket belongs to an order.
func isIn(o *client.Order) func(Ticket) bool {
	return func(t Ticket) bool { return strings.HasPrefix(t.Name, o.Order+"-") }
}

// refuseCards adds an obstacle for each gift card among the plan's tickets that must stay with the purchase. A card
// is never passed on. For other changes, whyCardStays decides: a card stays if it was used, for example.
func (s *Sale) refuseCards(ctx context.Context, pl *Plan) error {
	cards, err := codes.BoughtBy(ctx, s.Store, pl.old.ID)
	if err != nil {
		return err
	}

	for _, card := range cards {
		why := whyCardStays(card, pl.Request.ByStaff)
		if pl.Request.Kind == ToTransfer {
			why = ErrCardKept
		}
		if why != nil {
			pl.refuseIf(why, func(t Ticket) bool { return t.Name == card.Ticket })
		}
	}
	return nil
}

// sortEndings puts the order of the performance nearest to now first, whether it is past or to come. Only the first
// order can still refuse the whole change, and a scan is most likely there. For example, tonight's performance comes
// before next week's, and parking comes last. A performance without a starting time counts as the nearest.
func (pl *Plan) sortEndings(ctx context.Context) error {
	if len(pl.endings) < 2 {
		return nil
	}

	distance := map[Part]time.Duration{}
	for _, e := range pl.endings {
		event, err := pl.events.read(ctx, e.Event)
		if err != nil {
			return err
		}
		switch {
		case !pl.events.isPerformance(e.line):
			distance[e.Part] = math.MaxInt64 // add-ons, gift cards and donations come last
		case event.StartsAt != nil:
			distance[e.Part] = time.Until(*event.StartsAt).Abs()
		}
	}

	slices.SortStableFunc(pl.endings, func(a, b ending) int { return cmp.Compare(distance[a.Part], distance[b.Part]) })
	return nil
}

// Digest returns a text that changes with the tickets and the sums of a plan. [Sale.Accept] plans again, and compares
// the digests, so that it does only what the user has seen.
func (pl *Plan) Digest() string {
	seen := []any{pl.Request.Kind, pl.Request.AreRegular, pl.Payer, pl.Fees, pl.Worth, pl.Back, pl.ToPay, pl.OwesLess}
	for _, t := range pl.Tickets {
		next := pl.Becomes[t.Name]
		seen = append(seen, t.Name, t.Type, t.Price, next.Place, next.Type, next.Price)
	}

	text, _ := json.Marshal(seen) // cannot fail, since it has only texts and numbers
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}
