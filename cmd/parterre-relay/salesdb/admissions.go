package salesdb

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// ticketMove gives a ticket another place, and so another name.
type ticketMove struct {
	orderKey
	from, to string
	at       time.Time
	// number sets an earlier ticket of the new name apart. It is the change's revision, or else the time.
	number int64
}

func movesOf(c *client.Change) (moves []ticketMove) {
	for _, former := range c.Replaced {
		if former.ReplacedBy != former.Ticket {
			moves = append(moves, ticketMove{orderKey{c.Event, c.Order}, former.Ticket, former.ReplacedBy, c.At, int64(c.Revision)})
		}
	}
	return moves
}

// listedMoves returns all moves that the cluster knows of an order, oldest first.
func listedMoves(o *client.Order) (moves []ticketMove) {
	for _, left := range o.Removed {
		if left.ReplacedBy != "" {
			moves = append(moves, ticketMove{orderKey{o.Event, o.Order}, left.Ticket, left.ReplacedBy, left.At, left.At.UnixMilli()})
		}
	}
	return moves
}

func (m ticketMove) equals(other ticketMove) bool {
	return m.from == other.from && m.at.Equal(other.at)
}

// moveAdmissions gives the admissions of the tickets that a change moves their new names.
func (r *rows) moveAdmissions(c *client.Change) error {
	moves := movesOf(c)
	if len(moves) == 0 {
		return nil
	}
	if err := r.flush(); err != nil {
		return err
	}
	for _, m := range moves {
		if err := r.followMove(m); err != nil {
			return err
		}
	}
	return r.exec(`update changes set moves_admissions = 1 where event = $1 and revision = $2`, c.Event, int64(c.Revision))
}

func (r *rows) followMove(m ticketMove) error {
	return r.shiftAdmissions(m.orderKey, m.from, m.to, earlierName(m.to, int(m.number)))
}

func (r *rows) undoMove(m ticketMove) error {
	lostSale := fmt.Sprint(m.from, lostSuffix, m.at.UnixMilli()) // the order may have bought the former place again
	return r.shiftAdmissions(m.orderKey, earlierName(m.to, int(m.number)), m.to, m.from, lostSale)
}

// shiftAdmissions gives the admission under each name the next name.
func (r *rows) shiftAdmissions(o orderKey, names ...string) error {
	for i := len(names) - 1; i > 0; i-- {
		err := r.exec(`update admissions set ticket = $4 where event = $1 and order_id = $2 and ticket = $3
			and not exists (select 1 from admissions a where a.event = $1 and a.order_id = $2 and a.ticket = $4)`,
			o.event, o.order, names[i-1], names[i])
		if err != nil {
			return err
		}
	}
	return nil
}

// lostMoves has the copied moves of an order that a restored cluster lacks, and the cluster's moves since the restore.
type lostMoves struct{ lost, since []ticketMove }

// mendLostMoves calls a function for each listed order of an event that has lost moves. No later call finds those
// moves again.
func (c *Copier) mendLostMoves(ctx context.Context, event string, mend func(*rows, lostMoves) error) error {
	copied, err := c.copiedMoves(ctx, event)
	if err != nil {
		return err
	}
	if len(copied) == 0 {
		return nil
	}
	for o, err := range c.API.AllOrders(ctx, event, client.ListQuery{Limit: listLimit}, client.Strong()) {
		if err != nil {
			return err
		}
		listed := listedMoves(o)
		lost := slices.DeleteFunc(copied[o.Order], func(m ticketMove) bool { return slices.ContainsFunc(listed, m.equals) })
		delete(copied, o.Order)
		if len(lost) == 0 || o.Truncated { // a truncated list lacks moves that the cluster still has
			continue
		}
		since := slices.DeleteFunc(listed, func(m ticketMove) bool { return !m.at.After(lost[0].at) })
		err = c.store(ctx, func(r *rows) error {
			if err := mend(r, lostMoves{lost, since}); err != nil {
				return err
			}
			return r.forgetMoves(lost)
		})
		if err != nil {
			return err
		}
	}
	for _, moves := range copied { // the whole order is lost, but its hold may be confirmed again
		if err := c.store(ctx, func(r *rows) error { return r.forgetMoves(moves) }); err != nil {
			return err
		}
	}
	return nil
}

// copiedMoves returns the moves that an event's admissions have followed, by order and oldest first.
func (c *Copier) copiedMoves(ctx context.Context, event string) (map[string][]ticketMove, error) {
	moves := map[string][]ticketMove{}
	return moves, eachRow(ctx, c.DB, func(row *sql.Rows) error {
		var body []byte
		if err := row.Scan(&body); err != nil {
			return err
		}
		var change client.Change
		err := json.Unmarshal(body, &change)
		moves[change.Order] = append(moves[change.Order], movesOf(&change)...)
		return err
	}, `select body from changes where event = $1 and moves_admissions = 1 order by revision`, event)
}

func (r *rows) forgetMoves(moves []ticketMove) error {
	for _, m := range moves {
		if err := r.exec(`update changes set moves_admissions = 0 where event = $1 and revision = $2`, m.event, m.number); err != nil {
			return err
		}
	}
	return nil
}

// replaceMoves takes lost moves back, and follows the cluster's moves instead.
func (r *rows) replaceMoves(moves lostMoves) error {
	for _, m := range slices.Backward(moves.lost) {
		if err := r.undoMove(m); err != nil {
			return err
		}
	}
	for _, m := range moves.since {
		if err := r.followMove(m); err != nil {
			return err
		}
	}
	return nil
}

// replaceUnrepairedMoves calls replaceMoves if [EndTicket] has ended a moved ticket. Otherwise a shop has given the
// cluster the tickets of the copy, and the admissions have the right names.
func (r *rows) replaceUnrepairedMoves(moves lostMoves) error {
	order := moves.lost[0].orderKey
	ended, err := r.ticketsOf(endedTickets, order)
	if err != nil {
		return err
	}

	for _, t := range ended[order] {
		if t.isLost() && slices.ContainsFunc(moves.lost, func(m ticketMove) bool { return m.to == t.name }) {
			return r.replaceMoves(moves)
		}
	}
	return nil
}
