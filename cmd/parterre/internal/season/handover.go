package season

// This file sends a sale in one batch with the cancellation that frees its place, so that no other buyer gets the place.
// The leader decides a batch's operations one directly after the other. No single request can do that: a split and a
// change both keep the order's reference.
//
// A batch goes on after a refused cancellation. So each sale names the cancellations that it needs, as its condition.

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

// sendHandovers sends the cancellations whose places planned sales need, and those sales. A refused sale stays in the
// plan, and so do the handovers of a dry run.
func (s *sender) sendHandovers(ctx context.Context) error {
	handovers := s.takeHandovers()
	progress := progress{name: "cancellations with their sales"}
	for _, h := range handovers {
		progress.total += len(h.cancellations)
	}

	for len(handovers) > 0 {
		var batch handover
		for len(handovers) > 0 && len(batch.cancellations)+len(handovers[0].cancellations) <= maxBatch {
			batch.add(handovers[0])
			handovers = handovers[1:]
		}

		if err := s.handOver(ctx, &batch); err != nil {
			return err
		}
		s.advance(&progress, len(batch.cancellations))
	}
	return nil
}

func (h *handover) add(other *handover) {
	h.cancellations = append(h.cancellations, other.cancellations...)
	h.sales = append(h.sales, other.sales...)
}

// takeHandovers returns the handovers that can be sent, and removes their cancellations from the plan. It also removes
// and reports the cancellations that would leave a member's place to other buyers.
func (s *sender) takeHandovers() (handovers []*handover) {
	taken := map[*client.Order]bool{}
	for _, h := range joinHandovers(s.cancellations, s.findHeirs()) {
		if reason := s.whyWaiting(h); reason != "" {
			for _, t := range h.cancellations {
				s.report(t, "it has ended, but its order %s keeps the place from other buyers %s", t.order.Order, reason)
				s.blocked[t.family] = true
			}
		} else if s.DryRun || len(h.cancellations) > maxBatch {
			continue
		} else {
			handovers = append(handovers, h)
		}

		for _, t := range h.cancellations {
			taken[t.order] = true
		}
	}

	s.cancellations = slices.DeleteFunc(s.cancellations, func(t task) bool { return taken[t.order] })
	return handovers
}

// whyWaiting returns until when the cancellations of a handover must wait, or "".
func (s *sender) whyWaiting(h *handover) string {
	if at := slices.IndexFunc(h.sales, s.mustWait); at >= 0 {
		return fmt.Sprintf("until the season ticket %s can get its order", h.sales[at].Ticket)
	}
	if len(h.cancellations) > maxBatch && s.match.State == "on_sale" {
		return fmt.Sprintf("while the match is on sale, since more than %d members take each other's places. "+
			"Pause the match for one run", maxBatch)
	}
	return ""
}

func (s *sender) mustWait(sale task) bool { return s.blocked[sale.family] || s.lacksType(sale) }

// findHeirs returns the planned sales that need the place of a cancelled order. Each has its field after set.
func (s *sender) findHeirs() (heirs []task) {
	ofFamily := map[*family][]task{}
	atPlace := map[string][]task{}
	for _, t := range s.cancellations {
		ofFamily[t.family] = append(ofFamily[t.family], t)
		atPlace[t.freedPlace()] = append(atPlace[t.freedPlace()], t)
	}

	// A ticket's successor has the first claim to its place.
	hasHeir := map[*client.Order]bool{}
	var movers []task
	for _, sale := range s.sales {
		replaced := s.replacedBy(sale, ofFamily[sale.family])
		isKept := func(t task) bool { return t.freedPlace() == label(&sale.Place) && !hasHeir[t.order] }
		at := slices.IndexFunc(replaced, isKept)
		if at < 0 {
			movers = append(movers, sale)
			continue
		}

		hasHeir[replaced[at].order] = true
		sale.after = replaced
		if s.source(sale.ticket) == nil { // the others are no longer candidates
			sale.after = []task{replaced[at]}
		}
		heirs = append(heirs, sale)
	}

	for _, sale := range movers {
		place := label(&sale.Place)
		for len(atPlace[place]) > 0 && hasHeir[atPlace[place][0].order] {
			atPlace[place] = atPlace[place][1:]
		}

		// A sale that waits has no claim to any particular standing place.
		if len(atPlace[place]) == 0 || sale.Area != "" && s.mustWait(sale) {
			continue
		}

		hasHeir[atPlace[place][0].order] = true
		sale.after = append(s.replacedBy(sale, ofFamily[sale.family]), atPlace[place][0])
		heirs = append(heirs, sale)
	}
	return heirs
}

// replacedBy returns the cancellations of a family whose orders a sale replaces. After a swap, the orders do not say
// which those are, so it returns all candidates.
func (s *sender) replacedBy(sale task, cancellations []task) (replaced []task) {
	source := s.source(sale.ticket)
	for _, t := range cancellations {
		if source == t.ticket || source == nil && t.isReseated() {
			replaced = append(replaced, t)
		}
	}
	return replaced
}

// joinHandovers groups heirs and their cancellations, so that no two groups need the same cancellation.
func joinHandovers(cancellations, heirs []task) (handovers []*handover) {
	neededBy := map[*client.Order][]task{}
	for _, sale := range heirs {
		for _, t := range sale.after {
			neededBy[t.order] = append(neededBy[t.order], sale)
		}
	}

	isJoined := map[*client.Order]bool{}
	hasSale := map[*ticket]bool{}
	for _, first := range cancellations {
		h := &handover{}
		for next := []task{first}; len(next) > 0; next = next[1:] {
			t := next[0]
			if isJoined[t.order] {
				continue
			}
			isJoined[t.order] = true
			h.cancellations = append(h.cancellations, t)

			for _, sale := range neededBy[t.order] {
				if !hasSale[sale.ticket] {
					hasSale[sale.ticket] = true
					h.sales = append(h.sales, sale)
					next = append(next, sale.after...)
				}
			}
		}

		if len(h.sales) > 0 {
			handovers = append(handovers, h)
		}
	}
	return handovers
}

// handOver sends the cancellations and sales of some handovers as one batch.
func (s *sender) handOver(ctx context.Context, h *handover) error {
	var operations []client.Operation
	for _, t := range h.cancellations {
		operations = append(operations, s.cancelOperation(t))
	}
	for _, t := range h.sales {
		operations = append(operations, s.saleOperation(t, 1))
	}
	outcomes, err := s.api.Batch(ctx, operations)
	if err != nil {
		return err
	}

	if err := s.noteCancellations(ctx, h.cancellations, outcomes); err != nil {
		return err
	}

	sold := map[*ticket]bool{}
	for i, t := range h.sales {
		outcome := &outcomes[len(h.cancellations)+i]
		earlier := earlierAnswer(outcome)
		if earlier != answerOK && outcome.Err() != nil {
			continue
		}
		if earlier == "" {
			s.result.Sold++
		}

		sold[t.ticket] = true
		s.free[label(&t.Place)]--
		s.addSpare(label(&t.Place), -1)
	}

	s.sales = slices.DeleteFunc(s.sales, func(t task) bool { return sold[t.ticket] })
	return nil
}
