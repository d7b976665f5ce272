package ballot

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// State says what has become of an entry.
type State string

// The states.
const (
	Asked   State = "asked" // to confirm
	In      State = "in"
	Aside   State = "aside"
	Left    State = "left"
	Offered State = "offered"
	Bought  State = "bought"
)

// Refusal is the key of the text that tells a buyer why nothing was changed.
type Refusal string

func (r Refusal) Error() string { return "ballot: " + string(r) }

// The refusals.
const (
	ErrNotOpen  Refusal = "entry_not_open"
	ErrFull     Refusal = "entry_full"
	ErrTooMany  Refusal = "entry_too_many"
	ErrNoMember Refusal = "entry_no_member"
	ErrEntered  Refusal = "entry_same_mailbox"
)

const (
	linkPurpose = "entry"
	linkPause   = 24 * time.Hour // between two mails with the link to one mailbox
)

// Request is a filled form.
type Request struct {
	Wish
	Address, Language string
	Origin            string // a keyed hash of where it came from; "" = unknown
}

// Entry is a person's entry.
type Entry struct {
	ID           string
	Ballot       *Ballot
	Number, Rank uint64 // 0 before the confirmation, and before the draw
	State        State
	Wish
	Address, Language, Offer string
}

// Enter stores an unconfirmed entry, and queues a mail with its link. A mailbox that has an entry only gets the link.
func (s *Ballots) Enter(ctx context.Context, b *Ballot, r *Request) error {
	if err := b.takesEntries(); err != nil {
		return err
	}

	choices, err := s.Choices(ctx, b)
	if err != nil {
		return err
	}
	own := *r
	faults, dates := choices.check(&own.Wish)
	if own.Address, err = s.Post.Read(ctx, r.Address); err != nil {
		faults["mail"] = "note_" + mailer.NoteFor(err)
	}
	if len(faults) > 0 {
		return faults
	}

	return s.Post.Store.Tx(func(tx *sql.Tx) error {
		may, err := s.Post.Tickets.Sale.AdmitsForm(tx, "ballot", r.Origin, "", s.now())
		if err != nil {
			return err
		}
		if !may {
			return ErrTooMany
		}
		return s.insert(tx, b, &own, dates)
	})
}

func (b *Ballot) takesEntries() error {
	switch {
	case b.Phase != Open:
		return ErrNotOpen
	case b.IsFull():
		return ErrFull
	}
	return nil
}

// insert writes an entry and its mail. An unconfirmed address with a suffix may reach nobody, and a stranger may have
// typed it. So the mailbox's plain address replaces it at once, and any other after a day.
func (s *Ballots) insert(tx *sql.Tx, b *Ballot, r *Request, dates string) error {
	db, id, now := s.Post.Store, rand.Text(), s.now().UnixMilli()
	mailbox, hash, dayAgo := mailaddr.NarrowMailbox(r.Address), db.HashMail(r.Address), now-linkPause.Milliseconds()
	_, err := tx.Exec(`delete from entries where ballot = $1 and mailbox = $2 and state = 'asked'
		and mail_hash != $4 and mail_hash != $5 and (mailed <= $3 or $4 = $5)`,
		b.Name, s.hash(mailbox), dayAgo, hash, db.HashMail(mailbox))
	if err != nil {
		return err
	}
	wide := mailaddr.Mailbox(r.Address)
	counted, err := s.countedAs(tx, b.Name, r.Address)
	if err != nil {
		return err
	}
	err = tx.QueryRow(`insert into entries (entry, ballot, state, dates, quantity, category, language, created, mailed,
		name, address, mail_hash, mailbox, domain, name_hash, origin, wide_mailbox)
		values ($1, $2, 'asked', $3, $4, $5, $6, $7, $7, $8, $9, $10, $11, $12, $13, $14, $16)
		on conflict (ballot, mailbox) do update set mailed = excluded.mailed where entries.mailed <= $15 returning entry`,
		id, b.Name, dates, r.Quantity, r.Category, r.Language, now, db.Seal(r.Name, "name", id),
		db.Seal(r.Address, "address", id), hash, cmp.Or(counted, s.hash(mailbox)), s.hash(rareDomain(wide)),
		s.hash(plainName(r.Name)), r.Origin, dayAgo, s.hash(wide)).Scan(&id)
	if err != nil {
		return store.Optional(err)
	}
	return tell(tx, mailLink, "", jobs.Now()/1000, id) // a person waits for it, so it is due before all others
}

// hash returns a keyed hash of a text, or "" for none.
func (s *Ballots) hash(text string) string {
	if text == "" {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(s.Post.Store.HashName("entry " + text)[:15])
}

// Link returns the last part of the path of an entry's page.
func (s *Ballots) Link(id string) string { return s.Post.Store.Link(linkPurpose, id) }

// Entry returns the entry of a link, or nil.
func (s *Ballots) Entry(ctx context.Context, link string) (*Entry, error) {
	id, isValid := s.Post.Store.ReadLink(linkPurpose, link)
	if !isValid {
		return nil, nil
	}
	return s.ByID(ctx, id)
}

// Numbered returns the entry with a number, or nil.
func (s *Ballots) Numbered(ctx context.Context, b *Ballot, number uint64) (*Entry, error) {
	ids, err := s.Post.Store.Texts(ctx, `select entry from entries where ballot = $1 and number > 0 and number = $2`,
		b.Name, min(number, MaxEntries+1))
	if err != nil {
		return nil, err
	}
	if len(ids) == 0 {
		return nil, nil
	}
	return s.ByID(ctx, ids[0])
}

// ByID returns an entry, or nil. Its wish has no cancelled date.
func (s *Ballots) ByID(ctx context.Context, id string) (*Entry, error) {
	db := s.Post.Store
	e := &Entry{ID: id}
	var ballot, dates string
	var name, address []byte
	err := db.QueryRowContext(ctx, `select ballot, number, state, dates, quantity, category, language, offer,
		name, address from entries where entry = $1`, id).Scan(&ballot, &e.Number, &e.State, &dates, &e.Quantity,
		&e.Category, &e.Language, &e.Offer, &name, &address)
	if err != nil {
		return nil, store.Optional(err)
	}

	e.Ballot, err = s.Named(ctx, ballot)
	if err != nil {
		return nil, err
	}
	if e.Ballot == nil {
		return nil, nil
	}

	e.Dates = slices.DeleteFunc(strings.Fields(dates), func(d string) bool { return !slices.Contains(e.Ballot.Dates, d) })
	if e.Ballot.Phase == Drawn && e.Number > 0 && e.Number <= e.Ballot.Count {
		ranks, err := s.Ranks(e.Ballot)
		if err != nil {
			return nil, err
		}
		e.Rank = ranks.Of(e.Number)
	}

	if e.Name, err = db.Unseal(name, "name", id); err != nil {
		return nil, err
	}
	if e.Address, err = db.Unseal(address, "address", id); err != nil {
		return nil, err
	}
	return e, nil
}

// Confirm gives an entry the next number. An entry that was withdrawn comes back with its own number. Membership is
// checked only now, so that the form tells nobody who is a member.
func (s *Ballots) Confirm(ctx context.Context, e *Entry) error {
	member, err := (&membership.List{Post: s.Post}).Find(ctx, s.Post.Store.HashMail(e.Address))
	if err != nil {
		return err
	}
	return store.Optional(s.Post.Store.Tx(func(tx *sql.Tx) error {
		b, err := s.lock(tx, e.Ballot.Name)
		if err != nil {
			return err
		}
		counted, err := s.countedAs(tx, b.Name, e.Address)
		if err != nil {
			return err
		}
		var number uint64
		err = tx.QueryRow(`update entries set state = 'in', number = case number when 0 then $2 else number end
			where entry = $1 and state in ('asked', 'left') returning number`, e.ID, b.Count+1).Scan(&number)
		switch {
		case err != nil:
			return err
		case b.Phase != Open, number > MaxEntries:
			return b.takesEntries()
		case counted != "" && number > b.Count:
			return ErrEntered
		case b.IsForMembers && (member == nil || !member.Holds()):
			return ErrNoMember
		}
		_, err = tx.Exec(`update ballots set count = $2 where ballot = $1`, b.Name, max(b.Count, number))
		return err
	}))
}

// Change replaces the wish of an entry, until the closing.
func (s *Ballots) Change(ctx context.Context, e *Entry, w Wish) error {
	choices, err := s.Choices(ctx, e.Ballot)
	if err != nil {
		return err
	}
	faults, dates := choices.check(&w)
	if len(faults) > 0 {
		return faults
	}

	return s.Post.Store.Tx(func(tx *sql.Tx) error {
		b, err := s.lock(tx, e.Ballot.Name)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrNotOpen
		}
		if err != nil {
			return err
		}
		if b.Phase != Open && b.Phase != Planned {
			return ErrNotOpen
		}

		_, err = tx.Exec(`update entries set dates = $2, quantity = $3, category = $4, name = $5, name_hash = $6
			where entry = $1`, e.ID, dates, w.Quantity, w.Category, s.Post.Store.Seal(w.Name, "name", e.ID),
			s.hash(plainName(w.Name)))
		return err
	})
}

// Withdraw ends an entry, whose number stays taken. It deletes an unconfirmed entry.
func (s *Ballots) Withdraw(_ context.Context, e *Entry) error {
	drop := store.Statement(`delete from entries where entry = $1 and state = 'asked'`, e.ID)
	return s.Post.Store.Tx(store.InOrder(drop, func(tx *sql.Tx) error {
		hasLeft, err := store.Changed(tx.Exec(`update entries set state = 'left'
			where entry = $1 and state in ('in', 'aside', 'offered')`, e.ID))
		if err != nil {
			return err
		}
		if !hasLeft || s.Left == nil {
			return nil
		}
		return s.Left(tx, e.ID)
	}))
}
