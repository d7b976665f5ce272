package bankimport

import (
	"context"
	"encoding/json"
	"slices"
)

// This file notices the lines of CSV that say something else than when they were first read.

// takeBack returns a debit for each cancelled credit that an earlier file had as booked, unless the statement still
// has that one among its booked rows. Some banks change a row's state, and write no reversal.
func (r *reading) takeBack(ctx context.Context, cancelled, booked []*row) (debits []*row, err error) {
	explained := map[string]int{}
	for _, one := range booked {
		explained[one.sighting().Print]++
	}
	for _, one := range cancelled {
		s := r.sight(one.Row, "", nil)
		explained[s.Print]++
		if explained[s.Print] > len(r.known.by[s.printKeys()[0]]) {
			continue
		}
		one.Row = new(*one.Row)
		one.IsDebit, one.Doubt = true, wasCancelled
		if one.transfer, err = r.judge(ctx, r.house, one.Row); err != nil {
			return nil, err
		}
		debits = append(debits, one)
	}
	return debits, nil
}

// doubtReread lists a new credit whose cells were booked before as another row. Staff have then changed the columns, so
// that its day, its amount or its name need not be near the earlier ones.
func (r *reading) doubtReread(ctx context.Context, one *row) error {
	s := one.sighting()
	if one.isCopy || s.Cells == "" || s.Size < 0 {
		return nil
	}

	booked, err := r.bookedFor(ctx, s.For[0])
	if err != nil {
		return err
	}
	if slices.ContainsFunc(booked, func(m marks) bool { return m.Cells == s.Cells && m.Print != s.Print }) {
		one.reason = maybeTwice
	}
	return nil
}

// bookedFor returns how earlier files have written the booked credits that name a purchase, on any day.
func (r *reading) bookedFor(ctx context.Context, purchase string) ([]marks, error) {
	if all, has := r.booked[purchase]; has {
		return all, nil
	}

	texts, err := r.Sale.Store.Texts(ctx, `select marks from transfer_purchases n cross join transfers t
		cross join sightings s where n.purchase = $1 and t.transfer = n.transfer and state = 'booked' and amount > 0
		and s.transfer = t.transfer`, purchase)
	if err != nil {
		return nil, err
	}

	all := make([]marks, len(texts))
	for i, text := range texts {
		if err := json.Unmarshal([]byte(text), &all[i]); err != nil {
			return nil, err
		}
	}
	r.booked[purchase] = all
	return all, nil
}
