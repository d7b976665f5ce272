package moving

import (
	"cmp"
	"iter"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// party is a list of different people. It has at most one more than a household has.
type party []customers.Details

func (all party) indexOf(who *customers.Details) int {
	return slices.IndexFunc(all, func(d customers.Details) bool { return !d.MayBeOtherThan(who) })
}

func (all party) has(who *customers.Details) bool { return all.indexOf(who) >= 0 }

// with adds a person, or else completes that person's name and email, so that a bare surname does not join strangers.
func (all party) with(who customers.Details) party {
	switch i := all.indexOf(&who); {
	case i >= 0:
		known := &all[i]
		known.Mail = cmp.Or(known.Mail, who.Mail)
		if known.Name == "" || len(who.Name) > len(known.Name) && nameindex.Agree(known.Name, who.Name) {
			known.Name = who.Name
		}
	case len(all) <= maxInHousehold:
		return append(all, who)
	}
	return all
}

// findHouseholds notes the numbers whose buyers all stand together in one order. buyers has them by their numbers.
func (p *placeholders) findHouseholds(rows iter.Seq[*movefile.Row], buyers map[string]party) {
	parties := map[[2]string]party{}
	for row := range rows {
		number, order := keyOfNumber(row.Customer.Number), sale.KeyOfOldNumber(row.Order)
		who := p.personOf(&row.Customer.Details)
		if order == "" || who.Name+who.Mail == "" || row.IsMisplaced || buyers[number] == nil {
			continue
		}
		key := [2]string{number, order}
		together := parties[key].with(who)
		parties[key] = together
		isAbsent := func(buyer customers.Details) bool { return !together.has(&buyer) }
		if len(together) > 1 && len(together) <= maxInHousehold && !slices.ContainsFunc(buyers[number], isAbsent) {
			p.households[number] = together
		}
	}
}
