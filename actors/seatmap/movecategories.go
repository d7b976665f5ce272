package seatmap

import (
	"slices"
	"strconv"
	"strings"
)

// During a sale, seats can be put into other categories than the chart draws: Plan.drawn has the chart's category, and
// Plan.category the present one. When the event moves to another chart, this file carries those changes over, or
// refuses the move if they would be lost. It applies since feature.KeptCategories.
//
// A seat's heir is the same seat in the new chart (moveheirs.go).

// acceptCategoryLoss is the name of MoveRequest.AcceptCategoryLoss in refusals.
const acceptCategoryLoss = "accept_category_loss"

// maxListedCategories bounds the categories that the reason of a refusal names.
const maxListedCategories = 5

// keepCategories gives seats in the new map the categories that they were moved to. If some cannot keep them, or it is
// unclear which seats should, it refuses the move, unless the request accepts that.
func (mv *chartMove) keepCategories(d *decision) Code {
	categories, lost := mv.carriedCategories(mv.heirs)
	if !mv.req.AcceptCategoryLoss {
		if unclear := mv.unclearCategories(categories); len(lost)+len(unclear) > 0 {
			return mv.refuseLoss(d, lost, unclear)
		}
	}

	if slices.Equal(categories, mv.to.plan.category) {
		return CodeOK // no seat differs from the new chart
	}
	if mv.to.plan.hasBanksFor(categories) {
		mv.to.setCategories(categories)
		return CodeOK
	}

	if mv.req.AcceptCategoryLoss {
		return CodeOK // all seats get the categories of the new chart
	}
	return d.invalid(acceptCategoryLoss, "must be true, since the categories that seats were moved to would "+
		"divide the other chart's rows into too many parts, and would all be lost")
}

// carriedCategories returns the category of each slot in the new map, and the old slots that lose their category.
func (mv *chartMove) carriedCategories(heirs []uint32) (categories []uint16, lost []uint32) {
	from, to := mv.from.plan, mv.to.plan
	categories = slices.Clone(to.drawn)
	for slot := range uint32(from.slots) {
		if from.category[slot] == from.drawn[slot] {
			continue
		}

		heir := heirs[slot]
		if heir == none {
			if mv.addsSeats { // a new seat may be this seat renamed, and would sell at the chart's price
				lost = append(lost, slot)
			}
			continue
		}

		// The seat keeps its present category if the new chart gives it that one already, or draws it as the old chart
		// did. Both numbers are those of the new chart; -1 = it lacks the category.
		present := mv.categoryNumber(from.categories[from.category[slot]].Key)
		drawn := mv.categoryNumber(from.categories[from.drawn[slot]].Key)
		switch inNewChart := int(categories[heir]); {
		case inNewChart == present: // the heir has it already
		case inNewChart == drawn && present >= 0:
			categories[heir] = uint16(present)
		default:
			lost = append(lost, slot)
		}
	}
	return categories, lost
}

// unclearCategories returns the old slots whose categories depend on how the request is understood. If it sends
// the sold seat A to B, then B may be A's new name (mv.heirs), or another seat to which only the buyer moves
// (mv.otherHeirs).
func (mv *chartMove) unclearCategories(categories []uint16) (unclear []uint32) {
	if mv.otherHeirs == nil {
		return nil
	}

	others, _ := mv.carriedCategories(mv.otherHeirs)
	differs := func(heir uint32) bool { return heir != none && categories[heir] != others[heir] }

	from := mv.from.plan
	for slot := range uint32(from.slots) {
		heir, other := mv.heirs[slot], mv.otherHeirs[slot]
		isRecategorized := from.category[slot] != from.drawn[slot]
		if isRecategorized && heir != other && (differs(heir) || differs(other)) {
			unclear = append(unclear, slot)
		}
	}

	return unclear
}

// categoryNumber returns the number that a category of the old chart has in the new chart, or -1.
func (mv *chartMove) categoryNumber(key string) int {
	number, cached := mv.categoryNumbers[key]
	if !cached {
		number = mv.to.plan.categoryNumber(mv.spellCategory(key))
		mv.categoryNumbers[key] = number
	}
	return number
}

// refuseLoss refuses a move, and names the seats that may lose their categories. It lists at most maxListedUnknown
// seats, the same bound as for unknown labels in a refusal of OpCategorize.
func (mv *chartMove) refuseLoss(d *decision, lost, unclear []uint32) Code {
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(lost, unclear)))) // sorted, each slot once

	from := mv.from.plan
	var keys []string
	for _, slot := range all[:min(len(all), maxListedUnknown)] {
		d.ans.Labels = append(d.ans.Labels, from.Label(slot))
		key := from.categories[from.category[slot]].Key
		if len(keys) < maxListedCategories && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}

	var causes []string
	if len(all) > len(unclear) { // some seats are lost, and not only unclear
		causes = append(causes, "the other chart lacks the category, gives the seat another category, "+
			"or has no seat that is known to be the same")
	}
	if len(unclear) > 0 {
		causes = append(causes, "places may rename sold seats, or only move their buyers. "+
			"With true it renames them, and their categories and allotments go to the new names")
	}

	return d.invalid(acceptCategoryLoss, "must be true, since the seats listed ("+strconv.Itoa(len(all))+
		" in all) may lose the categories that they were moved to, such as "+strings.Join(keys, ", ")+
		": "+strings.Join(causes, "; or "))
}
