package journal

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
)

// Row moves an amount from the account Credit to the account Debit. An amount below 0 reverses earlier rows.
type Row struct {
	Kind, Debit, Credit string
	Event               string // of a sale
	Rate                int    // of VAT, in hundredths of a percent
	Currency            string
	Amount, VAT         int64 // the amount contains the VAT
}

const rowKey = `kind, debit, credit, event, rate, currency`

func (r Row) isEmpty() bool { return r.Amount == 0 && r.VAT == 0 }

// Post makes the postings of a subject add up to the given rows: it appends the difference as one entry, in one
// statement. The entry counts at a time in milliseconds, or at the first open moment if that time is closed.
//
// The caller has locked the subject. Without a lock, the later of two transactions that post the same rows fails.
func Post(tx *sql.Tx, subject string, at int64, rows ...Row) error {
	var wanted []string
	args := []any{subject, at}
	for _, r := range rows {
		if r.isEmpty() {
			continue
		}
		n := len(args)
		wanted = append(wanted, fmt.Sprintf(
			`($%d, $%d, $%d, $%d, cast($%d as bigint), $%d, cast($%d as bigint), cast($%d as bigint))`,
			n+1, n+2, n+3, n+4, n+5, n+6, n+7, n+8))
		args = append(args, r.Kind, r.Debit, r.Credit, r.Event, r.Rate, r.Currency, r.Amount, r.VAT)
	}
	sides := `select ` + rowKey + `, -amount as amount, -vat as vat from postings where subject = $1`
	if len(wanted) > 0 {
		sides += ` union all values ` + strings.Join(wanted, ", ")
	}
	_, err := tx.Exec(`insert into postings (subject, entry, at, `+rowKey+`, amount, vat)
		select $1, (select coalesce(max(entry), 0) + 1 from postings where subject = $1),
			(select case when closed_until > $2 then closed_until else $2 end from shop), `+rowKey+`, sum(amount), sum(vat)
		from (`+sides+`) as sides group by `+rowKey+` having sum(amount) != 0 or sum(vat) != 0`, args...)
	return err
}

// openedAtOnce is how many rows a statement of [Open] has. More would save PostgreSQL little, and slow SQLite down.
const openedAtOnce = 25

// Open writes the first entries of subjects that have no postings, in far fewer statements than [Post] would. Of a line
// it takes the subject, the time and the row. The lines of a subject differ in more than their amounts.
func Open(tx *sql.Tx, lines []Line) error {
	for some := range slices.Chunk(slices.DeleteFunc(slices.Clone(lines), Line.isEmpty), openedAtOnce) {
		var values []string
		var args []any
		for i := range some {
			l, n := &some[i], len(args)
			values = append(values, fmt.Sprintf(`($%d, cast($%d as bigint), $%d, $%d, $%d, $%d, cast($%d as bigint), $%d,
				cast($%d as bigint), cast($%d as bigint))`, n+1, n+2, n+3, n+4, n+5, n+6, n+7, n+8, n+9, n+10))
			args = append(args, l.Subject, l.At, l.Kind, l.Debit, l.Credit, l.Event, l.Rate, l.Currency, l.Amount, l.VAT)
		}
		_, err := tx.Exec(`insert into postings (subject, entry, at, `+rowKey+`, amount, vat)
			select column1, 1, (select case when closed_until > column2 then closed_until else column2 end from shop),
				column3, column4, column5, column6, column7, column8, column9, column10
			from (values `+strings.Join(values, ", ")+`) as opened`, args...)
		if err != nil {
			return err
		}
	}
	return nil
}
