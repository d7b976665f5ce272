package season

// This file sends a sale directly behind the cancellation that frees its place, so that no other buyer gets the place.
// No single request can do that: a split and a change both keep the order's reference.
//
// A batch goes on after a refused cancellation. So a sale is sent in this way only if it would then find no free place.

import (
	"context"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// takeHandovers removes and returns the cancellations whose place a planned sale needs. Each gets that sale as its heir.
func (s *sender) takeHandovers() (handovers []task) {
	if s.DryRun {
		return nil
	}

	sales := map[*family][]task{}
	for _, t := range s.sales {
		sales[t.family] = append(sales[t.family], t)
	}

	var others []task
	for _, t := range s.cancellations {
		at := slices.IndexFunc(sales[t.family], func(sale task) bool { return s.needsPlaceOf(sale, t) })
		if at < 0 || s.blocked[t.family] {
			others = append(others, t)
			continue
		}

		t.heir = new(sales[t.family][at])
		sales[t.family] = slices.Delete(sales[t.family], at, at+1)
		handovers = append(handovers, t)
	}
	s.cancellations = others
	return handovers
}

// needsPlaceOf reports whether a sale replaces an order that is to be cancelled, and can get only that order's place.
func (s *sender) needsPlaceOf(sale, cancellation task) bool {
	source := s.source(sale.ticket)
	isSuccessor := source == cancellation.ticket || source == nil && cancellation.isReseated()
	hasChoice := sale.Area != "" && s.free[sale.Area] > 0
	return isSuccessor && !hasChoice && label(&sale.Place) == label(&cancellation.order.Places[0])
}

// handOver sends cancellations together with their heirs' sales. A refused sale stays in the plan.
func (s *sender) handOver(ctx context.Context, tasks []task) error {
	// Offers stay open after the match's setting is switched off.
	withdraws := s.match.Offers || slices.ContainsFunc(tasks, func(t task) bool { return isOffered(t.order) })

	var operations []client.Operation
	for _, t := range tasks {
		operations = append(operations, s.cancelOperation(t))
		if withdraws { // if the cancellation fails, the sale must not resell the ticket
			body := client.OrderOffer{Order: t.order.Order}
			operations = append(operations, client.Operation{Op: client.OpWithdraw, Event: s.match.Event, Body: body})
		}
		operations = append(operations, s.saleOperation(*t.heir, 1))
	}
	outcomes, err := s.api.Batch(ctx, operations)
	if err != nil {
		return err
	}

	sold := map[*ticket]bool{}
	perTask := len(operations) / len(tasks)
	for i, t := range tasks {
		refused := outcomes[i*perTask].Err()
		if concernsAll(refused) {
			return refused
		}
		isCancelled := s.noteCancellation(ctx, t, refused)
		if !isCancelled && withdraws && client.CodeOf(refused) == client.CodeVersionChanged {
			s.report(t, "if its order %s was offered just now, this run may have withdrawn the offer", t.order.Order)
		}

		sale := &outcomes[(i+1)*perTask-1]
		earlier := earlierAnswer(sale)
		if earlier != answerOK && sale.Err() != nil {
			continue
		}
		if earlier == "" {
			s.result.Sold++
		}
		if !isCancelled {
			s.report(*t.heir, "it has got an order, although the order %s was not cancelled. "+
				"Cancel that order, or the new order if that order was resold", t.order.Order)
		}

		sold[t.heir.ticket] = true
		s.free[label(&t.heir.Place)]--
		s.addSpare(label(&t.heir.Place), -1)
	}

	s.sales = slices.DeleteFunc(s.sales, func(t task) bool { return sold[t.ticket] })
	return nil
}
