package salesdb

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// Each change of a hold or order has all its metadata. So the newest change replaces the order's lines in
// order_metadata, and the names that it lacks are erased from the bodies of earlier changes.

// metadata is the newest metadata of a hold or order.
type metadata struct {
	own     client.Metadata
	tickets map[string]client.Metadata
	stored  bool // it replaces the lines of an order
	// before is what an earlier change of the same transaction had. A name that it lacks was erased, even if it is back.
	before   *metadata
	revision uint64
}

func (m *metadata) empty() bool { return len(m.own)+len(m.tickets) == 0 }

func (r *rows) noteMetadata(event, id string, m metadata) {
	if r.metadata == nil {
		r.metadata = map[string]map[string]metadata{}
	}
	if r.metadata[event] == nil {
		r.metadata[event] = map[string]metadata{}
	}
	if before, isNoted := r.metadata[event][id]; isNoted {
		m.before = &before
	}
	r.metadata[event][id] = m
	r.anyMetadata = r.anyMetadata || !m.empty()
}

// metadataOf notes the metadata of a change, and returns the value of the column metadata_of.
func (r *rows) metadataOf(c *client.Change, isNew bool) *string {
	id, m := cmp.Or(c.Order, c.Hold), metadata{own: c.Metadata, tickets: c.TicketMetadata, revision: c.Revision}
	m.stored = isNew && c.Order != ""
	if scan := c.Type == client.ChangeTicketIn || c.Type == client.ChangeTicketOut; id != "" && !scan { // it has a part
		r.noteMetadata(c.Event, id, m)
	}
	if m.empty() {
		return nil
	}
	return &id
}

// writeMetadata writes the metadata that was noted. A database without any metadata pays one query. Its order
// makes PostgreSQL use the index even without statistics.
func (r *rows) writeMetadata() error {
	noted := r.metadata
	r.metadata = nil
	if len(noted) > 0 && !r.anyMetadata {
		err := r.tx.QueryRowContext(r.ctx, `select exists (select 1 from order_metadata)
			or (select 1 from changes where metadata_of is not null order by event, metadata_of limit 1) is not null`).
			Scan(&r.anyMetadata)
		if err != nil {
			return err
		}
		if !r.anyMetadata {
			return nil
		}
	}
	for _, event := range slices.Sorted(maps.Keys(noted)) {
		for ids := range slices.Chunk(slices.Sorted(maps.Keys(noted[event])), maxRows) {
			if err := r.replaceMetadata(event, ids, noted[event]); err != nil {
				return err
			}
			if err := r.eraseFromChanges(event, ids, noted[event]); err != nil {
				return err
			}
		}
	}
	return nil
}

// among returns the condition that a column has one of the ids in an event, and its arguments.
func among(column, event string, ids []string) (condition string, args []any) {
	for _, id := range ids {
		args = append(args, id)
	}
	return column + " in " + placeholders(1, len(ids)) + " and event = " + parameter(len(ids)+1), append(args, event)
}

func (r *rows) replaceMetadata(event string, ids []string, all map[string]metadata) error {
	orders := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !all[id].stored })
	if len(orders) == 0 {
		return nil
	}
	condition, args := among("order_id", event, orders)
	if err := r.exec(`delete from order_metadata where `+condition, args...); err != nil {
		return err
	}
	lines := table{columns: []string{"event", "order_id", "ticket", "name", "value"}, keys: 4, onConflict: "nothing"}
	for _, order := range orders {
		for name, value := range all[order].own {
			lines.add(event, order, "", name, value)
		}
		for ticket, own := range all[order].tickets {
			for name, value := range own {
				lines.add(event, order, ticket, name, value)
			}
		}
	}
	return lines.write(r, "order_metadata")
}

func (r *rows) eraseFromChanges(event string, ids []string, all map[string]metadata) error {
	earlier, err := r.changesWithMetadata(event, ids)
	if err != nil {
		return err
	}
	for i := range earlier {
		c := &earlier[i]
		newest := all[cmp.Or(c.Order, c.Hold)]
		erased := keepOnly(c, newest)
		for m := newest.before; m != nil && m.revision > c.Revision; m = m.before {
			erased = keepOnly(c, *m) || erased
		}
		if !erased {
			continue
		}
		body, err := json.Marshal(c)
		if err == nil {
			err = r.exec(`update changes set body = $1 where event = $2 and revision = $3`, string(body), event,
				int64(c.Revision))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *rows) changesWithMetadata(event string, ids []string) (changes []client.Change, err error) {
	condition, args := among("metadata_of", event, ids)
	found, err := r.tx.QueryContext(r.ctx, `select body from changes where `+condition, args...)
	if err != nil {
		return nil, err
	}
	for err == nil && found.Next() {
		var body []byte
		changes, err = append(changes, client.Change{}), found.Scan(&body)
		if err == nil {
			err = json.Unmarshal(body, &changes[len(changes)-1])
		}
	}
	return changes, errors.Join(err, found.Err(), found.Close())
}

// keepOnly takes the names from a change that the newest metadata lacks, and reports whether there were any.
func keepOnly(c *client.Change, newest metadata) (erased bool) {
	keep := func(from, names client.Metadata) {
		before := len(from)
		maps.DeleteFunc(from, func(name, _ string) bool { return names[name] == "" })
		erased = erased || len(from) < before
	}
	keep(c.Metadata, newest.own)
	for ticket, own := range c.TicketMetadata {
		keep(own, newest.tickets[ticket])
		if len(own) == 0 {
			delete(c.TicketMetadata, ticket)
		}
	}
	return erased
}
