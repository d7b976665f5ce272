package moving

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

var (
	errBarcodeTaken = i18n.NewText("Another ticket for this performance has the same barcode here. " +
		"This barcode is not imported.")
	errOtherBarcode = i18n.NewText("This ticket was imported with another barcode. The new one does not open the door.")
	errBarcodeEnded = i18n.NewText("A ticket with the same barcode was returned here. This barcode is not imported.")
	errReturned     = i18n.NewText("A ticket with the same barcode was returned here. If it was sold again, it needs a new barcode.")
)

func (p *portion) oldOrder(it *item) *sale.OldOrder {
	o := &sale.OldOrder{Key: it.Order.Key, Number: it.Order.Number, Import: p.ID, Language: p.Language, Who: p.Who}
	o.ReserveUntil = it.Order.ReserveUntil
	o.Owed = it.Order.Owed
	o.HasPrices = it.Order.HasPrices
	o.Fee = it.Order.Fee
	o.IsFeePaid = it.Order.IsFeePaid
	o.Exchanges = it.Order.Exchanges
	o.Holders = it.Order.Holders
	for _, place := range it.Order.Places {
		o.Places = append(o.Places, place.OldPlace)
		if len(place.Blocked) > 0 {
			o.Blocked = append(o.Blocked, cmp.Or(place.Seat, place.Table, place.Area))
		}
	}
	return o
}

func (p *portion) checkOrder(ctx context.Context, it *item) error {
	isBelowFee := p.dropPricesBelowFee(ctx, it)
	found, err := p.Sale.FindImported(ctx, p.oldOrder(it))
	if err != nil {
		return err
	}
	if found != nil {
		it.ID, it.Import = found.ID, found.Import
	}
	switch {
	case it.State == LeftOut && it.Order.HasVoidRows && found != nil:
		return p.checkVoidOrder(ctx, it)
	case it.State != New:
		return nil
	case found == nil:
		if isBelowFee {
			p.remark(it, it.Row, errBelowFee)
		}
		err = p.checkNewOrder(ctx, it)
	case found.Differs:
		p.noteDifference(ctx, it, &found.Difference)
		err = p.warnOfReservedSeats(ctx, it, &found.Difference)
	default:
		it.State = Here
		if err := p.checkBlocked(ctx, it); err != nil {
			return err
		}
		if err := p.compareHolders(ctx, it); err != nil {
			return err
		}
		err = p.checkBarcodes(ctx, it)
	}
	if err != nil {
		return err
	}

	if it.Customer != nil {
		if err := p.compareBuyer(ctx, it); err != nil {
			return err
		}
		if err := p.checkBuyer(ctx, it); err != nil {
			return err
		}
	}
	if it.State != New {
		return nil
	}
	return p.checkRegularSeats(ctx, it)
}

// checkVoidOrder lists an order that is refunded in the file, unless staff have ended it here, too.
func (p *portion) checkVoidOrder(ctx context.Context, it *item) error {
	_, events, err := p.validAt(ctx, it.ID)
	if err != nil {
		return err
	}
	if len(events) > 0 {
		why := i18n.NewText("The file says that this order is refunded or not valid. Here it is still valid.")
		p.note(it, Different, it.Row, why).Purchase = it.ID
	}
	return nil
}

func (p *portion) checkNewOrder(ctx context.Context, it *item) error {
	isUnderWay, err := p.Sale.HasImport(ctx, it.Order.Key)
	if err != nil {
		return err
	}
	if isUnderWay { // it may hold its seats
		return p.checkOwed(ctx, it)
	}
	switch isOwn, err := p.isOwnOrder(ctx, it.Order); {
	case err != nil:
		return err
	case isOwn:
		it.Order.IsOwn = true
		p.fail(it, it.Row, errOwnOrder)
		return nil
	}
	if err := p.Sale.CheckImport(ctx, p.oldOrder(it)); err != nil {
		return p.noteRefusal(it, err)
	}
	if err := p.checkOwed(ctx, it); err != nil {
		return err
	}
	if err := p.checkBarcodes(ctx, it); err != nil {
		return err
	}
	return p.checkPlaces(ctx, it)
}

// checkBuyer looks up a customer who has only a number, and notes a consent that will not count.
func (p *portion) checkBuyer(ctx context.Context, it *item) error {
	c := it.Customer
	if c.Name+c.Mail == "" {
		record, err := p.Customers.WithNumber(ctx, c.Number)
		if err != nil {
			return err
		}
		if record == nil {
			p.remark(it, it.Row, i18n.NewText("No customer has the number “%s”. To give the order its customer, "+
				"import the customers, and then this file again.", shorten(c.Number)))
			it.Customer = nil
			return nil
		}

		c.Name = record.Name
		c.Mail = record.Mail
		if err := c.Check(); err != nil {
			p.remark(it, it.Row, i18n.NewText("%s The order gets no customer.", err))
			it.Customer = nil
			return nil
		}
	}

	if c.Consented == 0 || it.State == Failed {
		return nil
	}
	outcome, err := p.Customers.Preview(ctx, *c)
	if err != nil {
		return err
	}
	it.StaysUnsubscribed = outcome.StaysUnsubscribed
	return nil
}

// placeAt is a place at one of its events.
type placeAt struct {
	*place
	evening int
}

// barcodesOf returns the tickets of an order that have barcodes, and their places. names is nil before the import.
func barcodesOf(o *order, names [][]string) (tickets []barcodes.Ticket, holders []placeAt) {
	for i, place := range o.Places {
		for evening, event := range place.Events {
			if codes := place.Barcodes[evening]; len(codes) > 0 {
				tickets = append(tickets, barcodes.Ticket{Event: event, Name: at(at(names, i), evening), Codes: codes})
				holders = append(holders, placeAt{place, evening})
			}
		}
	}
	return tickets, holders
}

func (p *portion) checkBarcodes(ctx context.Context, it *item) error {
	tickets, holders := barcodesOf(it.Order, nil)
	var matches []barcodes.Match
	for i, ticket := range tickets {
		owner, err := p.ownerOf(ctx, it, holders[i])
		if err != nil {
			return err
		}
		match, err := p.barcodes.CompareOrder(ctx, owner, ticket)
		if err != nil {
			return err
		}
		matches = append(matches, match...)
	}

	p.noteBarcodes(it, matches, holders)
	return nil
}

// noteBarcodes drops the barcodes that belong to other tickets here, and lists an order whose ticket has another one.
// It fails a new order with the barcode of a returned ticket.
func (p *portion) noteBarcodes(it *item, matches []barcodes.Match, holders []placeAt) {
	for i, match := range matches {
		h := holders[i]
		switch row := h.Rows[h.evening]; match {
		case barcodes.Taken:
			p.remark(it, row, errBarcodeTaken)
			h.Barcodes[h.evening] = nil
		case barcodes.Ended:
			if it.ID == "" { // or else a refunded ticket would come back as paid, under another order number
				p.fail(it, row, errReturned)
				continue
			}
			p.remark(it, row, errBarcodeEnded)
			h.Barcodes[h.evening] = nil
		case barcodes.Differs:
			p.note(it, Different, row, errOtherBarcode).Purchase = it.ID
		}
	}
}

// bringOrder imports the customer, the order and its barcodes. Each of the three steps can be repeated.
func (p *portion) bringOrder(ctx context.Context, it *item) (err error) {
	if it.Order.GetsOnlyBarcodes {
		return p.bringOnlyBarcodes(ctx, it)
	}
	if it.State == Different {
		return nil
	}
	o := p.oldOrder(it)
	if o.Buyer, err = p.bringBuyer(ctx, it); err != nil {
		return err
	}
	if it.State == Here {
		if err := p.noteAddition(ctx, it.ID, o.Buyer); err != nil {
			return err
		}
	}
	imported, err := p.importOrder(ctx, o)
	if err != nil {
		return p.noteRefusal(it, err)
	}
	it.ID, it.Import, it.State = imported.ID, imported.Import, Here
	switch {
	case imported.Differs:
		p.noteDifference(ctx, it, &imported.Difference)
		return nil
	case imported.Import == p.ID:
		it.State = New
	}
	return p.bringBarcodes(ctx, it, imported)
}

func (p *portion) bringBarcodes(ctx context.Context, it *item, imported *sale.ImportedOrder) error {
	tickets, holders := barcodesOf(it.Order, imported.Tickets)
	if imported.Import != p.ID {
		for i := range tickets {
			tickets[i].AddedBy = p.ID
		}
	}

	matches, err := p.barcodes.Bring(ctx, tickets...)
	if err != nil {
		return err
	}
	p.noteBarcodes(it, matches, holders)
	return nil
}

// bringBuyer imports the customer of an order. The record adds the name or the email that the order's rows lack.
func (p *portion) bringBuyer(ctx context.Context, it *item) (sale.Person, error) {
	if it.Customer == nil {
		return sale.Person{}, nil
	}

	who := sale.Person{Name: it.Customer.Name, Mail: it.Customer.Mail}
	isNeedless, err := p.wouldDoubleRecord(ctx, it)
	if err != nil {
		return who, err
	}
	if isNeedless {
		return who, nil
	}

	outcome, err := p.bringCustomer(ctx, it)
	if err != nil {
		return who, err
	}
	who.Customer = outcome.ID
	if who.Name != "" && who.Mail != "" {
		return who, nil
	}

	record, err := p.Customers.Find(ctx, outcome.ID)
	if err != nil {
		return who, err
	}
	if record != nil && (!slices.Contains(outcome.Differs, "name") || nameindex.Agree(record.Name, who.Name)) {
		who.Name = cmp.Or(who.Name, record.Name)
		who.Mail = cmp.Or(who.Mail, record.Mail)
	}
	return who, nil
}

// wouldDoubleRecord reports whether an order names a record here, and its customer would get another without need.
// A consent needs one, since it is only imported with a record that has its email.
func (p *portion) wouldDoubleRecord(ctx context.Context, it *item) (bool, error) {
	if it.State != Here || p.ProvesConsents && it.Customer.Consented != 0 {
		return false, nil
	}

	here, err := p.Sale.Buyer(ctx, it.ID)
	if err != nil {
		return false, err
	}
	if here.Customer == "" {
		return false, nil
	}

	outcome, err := p.Customers.Preview(ctx, *it.Customer)
	if err != nil {
		return false, err
	}
	return outcome.State == customers.New, nil
}

var refusals = map[string]i18n.Label{
	client.CodeSeatUnavailable: "A seat of this order is not free any more.",
	client.CodeNotEnoughSeats:  "There are not enough free seats.",
	client.CodeNotAllowed:      "The shop’s own API key needs the role box_office to import orders.",
	sale.ReasonCartFull:        "This order has too many performances. Split it into several orders.",
	sale.ReasonTooMany:         "This order has too many tickets for one performance. Split it into several orders.",
	sale.ReasonCurrency:        "The performances of this order are sold in different currencies.",
	sale.ReasonTooOften:        "This order was taken back too often. Give it another order number.",
	sale.ReasonHolderID:        holderIsTaken,
	sale.ReasonBelowFee: "A price is too low to include the performance’s fee per ticket. " +
		"Remove that fee under Prices, import the file, and enter the fee again.",
}

// noteRefusal fails an item for an error that concerns only its order, and returns any other error.
func (p *portion) noteRefusal(it *item, err error) error {
	if errors.Is(err, sale.ErrBusy) && p.Waits >= maxWaits {
		p.fail(it, it.Row, errStillBusy)
		return nil
	}
	refusal, isRefused := errors.AsType[*sale.ImportRefusal](err)
	if !isRefused {
		return err
	}
	for _, place := range it.Order.Places {
		if evening := slices.Index(place.Events, refusal.Event); evening >= 0 && spotOf(place).label() == refusal.Place {
			p.fail(it, place.Rows[evening], offeredError(spotOf(place), p.Performances[refusal.Event].When))
			return nil
		}
	}

	row := it.Row
	for _, place := range slices.Backward(it.Order.Places) {
		if evening := slices.Index(place.Events, refusal.Event); evening >= 0 {
			row = place.Rows[evening]
		}
	}
	p.fail(it, row, i18n.NewText(cmp.Or(refusals[refusal.Reason], "The cluster has refused it: %s"), refusal.Reason))
	return nil
}
