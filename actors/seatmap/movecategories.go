package seatmap

import (
	"slices"
	"strconv"
	"strings"
)

// How a move carries over the categories that seats have got during the sale, since feature.KeptCategories.

// acceptCategoryLoss is the name of MoveRequest.AcceptCategoryLoss in refusals.
const acceptCategoryLoss = "accept_category_loss"

// maxListedCategories bounds the categories that the reason of a refusal names.
const maxListedCategories = 5

// findHeirs finds the slot in the new chart that is the same seat as each old slot. A seat that the request maps to a
// seat that stays is not renamed: only its buyer moves.
func (t *transfer) findHeirs() {
	from, to := t.from.plan, t.to.plan
	stays := func(label string) bool {
		_, existed := from.Slot(label)
		return existed && t.names[label] == ""
	}

	t.heirs = make([]uint32, from.slots)
	inherits := make([]bool, to.slots)
	var vacated []uint32
	for slot := range uint32(from.slots) {
		heir, named := t.target(slot)
		if named && heir != none && stays(to.Label(heir)) {
			heir, vacated = none, append(vacated, slot)
		}
		t.heirs[slot] = heir
		if heir != none {
			inherits[heir] = true
		}
	}

	for _, slot := range vacated {
		heir, found := to.Slot(from.Label(slot))
		if found && !inherits[heir] && to.IsTable(heir) == from.IsTable(slot) {
			t.heirs[slot], inherits[heir] = heir, true
		}
	}
	t.addsSeats = slices.Contains(inherits, false)
}

// keepCategories gives seats in the new map the categories that they were moved to. If some cannot keep them, it
// refuses the move, unless the request accepts that.
func (t *transfer) keepCategories(d *decision) Code {
	if t.from.staysInChart(t.q) {
		return CodeOK
	}

	categories, lost := t.carriedCategories()
	if len(lost) > 0 && !t.q.AcceptCategoryLoss {
		return t.refuseLoss(d, lost)
	}

	switch to := t.to; {
	case slices.Equal(categories, to.plan.category):
	case to.plan.hasBanksFor(categories):
		to.setCategories(categories)
	case !t.q.AcceptCategoryLoss:
		return d.invalid(acceptCategoryLoss, "must be true, since the categories that seats were moved to would "+
			"divide the other chart's rows into too many parts, and would all be lost")
	}
	return CodeOK
}

// carriedCategories returns the category of each slot in the new map, and the old slots that lose their category.
func (t *transfer) carriedCategories() (categories []uint16, lost []uint32) {
	from, to := t.from.plan, t.to.plan
	categories = slices.Clone(to.drawn)
	for slot := range uint32(from.slots) {
		if from.category[slot] == from.drawn[slot] {
			continue
		}

		heir := t.heirs[slot]
		if heir == none {
			if t.addsSeats { // one of them may be this seat, which would sell at its chart's price
				lost = append(lost, slot)
			}
			continue
		}

		live := t.categoryNumber(from.categories[from.category[slot]].Key)
		drawn := t.categoryNumber(from.categories[from.drawn[slot]].Key)
		switch there := int(categories[heir]); {
		case there == live:
		case there == drawn && live >= 0:
			categories[heir] = uint16(live)
		default:
			lost = append(lost, slot)
		}
	}
	return categories, lost
}

// categoryNumber returns the number that a category of the old chart has in the new chart, or -1.
func (t *transfer) categoryNumber(key string) int {
	number, cached := t.categories[key]
	if !cached {
		number = t.to.plan.categoryNumber(t.category(key))
		t.categories[key] = number
	}
	return number
}

// refuseLoss refuses a move, and names the seats that would lose their categories.
func (t *transfer) refuseLoss(d *decision, lost []uint32) Code {
	from := t.from.plan
	var keys []string
	for _, slot := range lost[:min(len(lost), maxListedUnknown)] {
		d.ans.Labels = append(d.ans.Labels, from.Label(slot))
		key := from.categories[from.category[slot]].Key
		if len(keys) < maxListedCategories && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}

	return d.invalid(acceptCategoryLoss, "must be true, since the seats listed ("+strconv.Itoa(len(lost))+
		" in all) would lose the categories that they were moved to, such as "+strings.Join(keys, ", ")+
		": the other chart lacks the category, gives the seat another category, or lacks the seat's name")
}
