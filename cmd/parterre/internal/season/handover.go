package season

// This file sends a sale in one batch with the cancellation that frees its place, so that no other buyer gets the place.
// The leader decides a batch's operations one directly after the other. No single request can do that: a split and a
// change both keep the order's reference.
//
// A batch goes on after a refusal. So each sale names the cancellations that it needs as its condition, and is first
// sent alone, as a trial. If anything but that condition refuses it, its place is not freed.

import (
	"context"
	"fmt"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// handover has cancellations, and the sales that get their places. Two members who exchange their seats share one.
type handover struct {
	cancellations, sales []task
}

// sendHandovers sends the cancellations whose places planned sales need, and those sales. It removes from the plan what
// it has sent or reported. A dry run only reports the cancellations that would wait.
func (s *sender) sendHandovers(ctx context.Context) error {
	s.settledOrders = map[*client.Order]bool{}
	s.settledSales = map[*ticket]bool{}

	var handovers []*handover
	progress := progress{name: "cancellations with their sales"}
	for _, h := range joinHandovers(s.cancellations, s.findHeirs()) {
		if reason := s.whyWaiting(h); reason != "" {
			s.holdBack(h, reason)
		} else if !s.DryRun && len(h.cancellations) <= maxBatch {
			handovers = append(handovers, h)
			progress.total += len(h.cancellations)
		}
	}

	for len(handovers) > 0 {
		count, cancellations := fillBatch(handovers)
		ready, err := s.tryHandovers(ctx, handovers[:count])
		if err != nil {
			return err
		}
		if err := s.handOver(ctx, ready); err != nil {
			return err
		}

		handovers = handovers[count:]
		progress.total -= cancellations - len(ready.cancellations) // those whose trial has failed were not sent
		s.advance(&progress, len(ready.cancellations))
	}

	s.cancellations = slices.DeleteFunc(s.cancellations, func(t task) bool { return s.settledOrders[t.order] })
	s.sales = slices.DeleteFunc(s.sales, func(t task) bool { return s.settledSales[t.ticket] })
	return nil
}

// fillBatch returns how many of the first handovers fit into one batch, and how many cancellations they have.
func fillBatch(handovers []*handover) (count, cancellations int) {
	for count < len(handovers) && cancellations+len(handovers[count].cancellations) <= maxBatch {
		cancellations += len(handovers[count].cancellations)
		count++
	}
	return count, cancellations
}

// whyWaiting returns until when the cancellations of a handover must wait, or "".
func (s *sender) whyWaiting(h *handover) string {
	if at := slices.IndexFunc(h.sales, s.mustWait); at >= 0 {
		return untilSold(h.sales[at])
	}
	if len(h.cancellations) > maxBatch && s.match.State == "on_sale" {
		return fmt.Sprintf("while the match is on sale, since more than %d members take each other's places. "+
			"Pause the match for one run", maxBatch)
	}
	return ""
}

func untilSold(sale task) string {
	return fmt.Sprintf("until the season ticket %s can get its order", sale.Ticket)
}

func (s *sender) mustWait(sale task) bool { return s.lacksType(sale) || s.isBlocked(sale) }

// holdBack reports the cancellations of a handover in place of sending them.
func (s *sender) holdBack(h *handover, reason string) {
	for _, t := range h.cancellations {
		s.report(t, "it has ended, but its order %s keeps the place from other buyers %s", t.order.Order, reason)
		s.blocked[t.family] = true
		s.settledOrders[t.order] = true
	}
}

// tryHandovers sends the trials of some handovers, and joins the handovers that have passed.
func (s *sender) tryHandovers(ctx context.Context, handovers []*handover) (ready handover, _ error) {
	var sales []*task
	for _, h := range handovers {
		for i := range h.sales {
			sales = append(sales, &h.sales[i])
		}
	}
	refusals, err := s.sendSales(ctx, sales)
	if err != nil {
		return handover{}, err
	}

	for _, h := range handovers {
		lacksCondition := func(t task) bool { return s.lacksField(refusals[t.ticket], "if_cancelled") }
		if slices.ContainsFunc(h.sales, lacksCondition) {
			continue // it stays in the plan, and is sent in two requests
		}

		isRefused := func(t task) bool {
			return refusals[t.ticket] != nil && client.CodeOf(refusals[t.ticket]) != client.CodeInUse
		}
		if at := slices.IndexFunc(h.sales, isRefused); at >= 0 {
			sale := h.sales[at]
			s.report(sale, "the sale got %v", refusals[sale.ticket])
			s.settledSales[sale.ticket] = true
			s.holdBack(h, untilSold(sale))
			continue
		}

		ready.cancellations = append(ready.cancellations, h.cancellations...)
		ready.sales = append(ready.sales, h.sales...)
	}
	return ready, nil
}

// handOver sends cancellations and their sales as one batch. A refused sale stays in the plan.
func (s *sender) handOver(ctx context.Context, h handover) error {
	if len(h.cancellations) == 0 {
		return nil
	}

	var operations []client.Operation
	for _, t := range h.cancellations {
		operations = append(operations, s.cancelOperation(t))
		s.settledOrders[t.order] = true
	}
	for _, t := range h.sales {
		operations = append(operations, s.saleOperation(t))
	}
	outcomes, err := s.api.Batch(ctx, operations)
	if err != nil {
		return err
	}

	if err := s.noteCancellations(ctx, h.cancellations, outcomes); err != nil {
		return err
	}
	for i, t := range h.sales {
		outcome := &outcomes[len(h.cancellations)+i]
		earlier := earlierAnswer(outcome)
		if earlier != answerOK && outcome.Err() != nil {
			continue
		}
		if earlier == "" {
			s.result.Sold++
		}

		s.settledSales[t.ticket] = true
		s.free[label(&t.Place)]--
	}
	return nil
}
