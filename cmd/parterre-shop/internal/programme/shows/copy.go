package shows

import (
	"database/sql"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// layoutColumns are those of a Layout. All dates of a show share them.
const layoutColumns = `colour, picture, terms, sponsor, till_paper`

// statements runs statements until one fails.
type statements struct {
	tx  *sql.Tx
	err error
}

func (s *statements) run(query string, values ...any) {
	if s.err == nil {
		_, s.err = s.tx.Exec(query, values...)
	}
}

func (s *statements) read(into any, query string, values ...any) {
	if s.err == nil {
		s.err = s.tx.QueryRow(query, values...).Scan(into)
	}
}

// lock makes the row of a scope if it is missing, and keeps other transactions from changing it.
func (s *statements) lock(scope string) {
	s.run(`insert into shows (scope) values ($1) on conflict (scope) do update set scope = excluded.scope`, scope)
}

// save writes some columns of a scope.
func (s *statements) save(sh *Show, scope string, names []Column) {
	for _, c := range columns {
		if slices.Contains(names, c.name) {
			s.run(fmt.Sprintf(`insert into shows (scope, %[1]s) values ($1, $2)
				on conflict (scope) do update set %[1]s = excluded.%[1]s`, c.name), scope, c.stored(sh))
		}
	}
}

// copy replaces the layout, the VAT and some columns of a scope by those of another.
func (s *statements) copy(from, to string, names []Column) {
	list := layoutColumns
	for _, name := range names {
		list += ", " + string(name)
	}
	s.lock(from)
	s.lock(to)
	s.run(`update shows set (`+list+`) = (select `+list+` from shows where scope = $1) where scope = $2`, from, to)
	s.run(`delete from vat_rates where scope = $1`, to)
	s.run(`insert into vat_rates (scope, category, rate)
		select cast($2 as text), category, rate from vat_rates where scope = $1`, from, to)
}

func change(s *store.Store, do func(*statements)) error {
	return s.Tx(func(tx *sql.Tx) error {
		all := &statements{tx: tx}
		do(all)
		return all.err
	})
}

// MakeShow makes an event the first date of a show, and returns the show's scope. The show takes over the event's
// texts, pictures and other settings. It gets the key that is wanted, or the event's if another show has that one.
// An event that is a date of a show stays as it is.
func MakeShow(s *store.Store, event, wanted string) (scope string, err error) {
	err = change(s, func(st *statements) {
		st.lock(event)
		st.read(&scope, `select date_of from shows where scope = $1`, event)
		if scope != "" {
			return
		}

		scope = st.freeScope(wanted, event)
		var stored string
		st.read(&stored, `select texts from shows where scope = $1`, event)
		if st.err != nil {
			return
		}
		texts, err := decode[Texts](stored)
		if err != nil {
			st.err = err
			return
		}

		notes, rest := texts.Split()
		st.copy(event, scope, columnsWith(shared))
		st.save(&Show{Texts: rest}, scope, []Column{TextsColumn})
		st.run(`update pictures set scope = $2 where scope = $1`, event, scope)
		st.run(`delete from vat_rates where scope = $1`, event)
		st.run(`update shows set colour = '', picture = null, terms = '', sponsor = '', till_paper = ''
			where scope = $1`, event)
		st.save(&Show{DateOf: scope, Texts: notes}, event, append(columnsWith(shared), DateOfColumn, TextsColumn))
	})
	return scope, err
}

// freeScope returns the scope of the first key that no show has: the wanted key, the event's, or that with a number.
func (s *statements) freeScope(wanted, event string) string {
	for n := 1; ; n++ {
		var others int
		s.read(&others, `select count(*) from shows where scope = $1`, ShowScope(wanted))
		if others == 0 {
			return ShowScope(wanted)
		}
		wanted = event
		if n > 1 {
			wanted = fmt.Sprint(event, "-", n)
		}
	}
}

// CopyDate gives an event the settings of another date of its show, without that date's note.
func CopyDate(s *store.Store, from, to string) error {
	return change(s, func(st *statements) { st.copy(from, to, append(columnsWith(shared|ofDate), "percent")) })
}

// CopyShow gives an event that is its own show the settings and pictures of a scope, without the texts.
func CopyShow(s *store.Store, from, to string) error {
	return change(s, func(st *statements) {
		st.copy(from, to, columnsWith(shared))
		st.run(`delete from pictures where scope = $1`, to)
		st.run(`insert into pictures (picture, scope, place, width, height, small, medium, jpeg)
			select substr(picture, 1, 20) || $3, cast($2 as text), place, width, height, small, medium, jpeg
			from pictures where scope = $1 on conflict do nothing`, from, to, hashOf([]byte(to)))
	})
}
