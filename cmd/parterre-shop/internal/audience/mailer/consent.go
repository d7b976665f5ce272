package mailer

import (
	"context"
	"database/sql"
	"encoding/base64"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Consent says whether letters may go to an address. Its times are in milliseconds; 0 = never.
type Consent struct {
	Asked int64 // a buyer last ticked the box
	Given int64 // the address's owner last opted in
	Ended int64 // the address's owner last opted out

	IsTakenBack bool // the no came with an import that was taken back, so a file's yes may replace it
}

// IsGiven reports whether letters may go there.
func (c *Consent) IsGiven() bool { return c.Given > c.Ended }

// IsEnded reports whether the address's owner has opted out of all letters.
func (c *Consent) IsEnded() bool { return c.Ended > c.Given }

// IsOpen reports whether the address's owner has not answered yet.
func (c *Consent) IsOpen() bool { return c.Asked > max(c.Given, c.Ended) }

// Consent returns the consent that is stored for an address.
func (p *Post) Consent(ctx context.Context, mailHash []byte) (*Consent, error) {
	return ReadConsent(ctx, p.Store, mailHash)
}

// ReadConsent works like [Post.Consent], for callers that send no mail.
func ReadConsent(ctx context.Context, db *store.Store, mailHash []byte) (*Consent, error) {
	c := &Consent{}
	err := db.QueryRowContext(ctx, `select asked, given, ended, coalesce(ended_by = '', false) from consents
		where mail_hash = $1`, mailHash).Scan(&c.Asked, &c.Given, &c.Ended, &c.IsTakenBack)
	return c, store.Optional(err)
}

// AskForLetters records that a buyer wants letters. Anybody can type any address, so the mail with the tickets asks for
// a confirmation.
func (p *Post) AskForLetters(address string) error {
	return p.Store.ExecTx(`insert into consents (mail_hash, asked) values ($1, $2) on conflict (mail_hash) do update
		set asked = excluded.asked where consents.given <= consents.ended`, p.Store.HashMail(address), jobs.Now())
}

// AllowLetters records the answer of an address's owner.
func (p *Post) AllowLetters(mailHash []byte, yes bool) error {
	column := "ended"
	if yes {
		column = "given"
	}
	return p.Store.ExecTx(fmt.Sprintf(`insert into consents (mail_hash, %[1]s) values ($1, $2)
		on conflict (mail_hash) do update set %[1]s = excluded.%[1]s, %[1]s_by = null`, column), mailHash, jobs.Now())
}

// CopyRefusal gives a customer's new address the no of the earlier one, unless the new address has answered itself.
func CopyRefusal(tx *sql.Tx, fromHash, toHash []byte) error {
	_, err := tx.Exec(`insert into consents (mail_hash, ended, ended_by)
		select $2, ended, ended_by from consents where mail_hash = $1 and ended > given
		on conflict (mail_hash) do update set ended = excluded.ended, ended_by = excluded.ended_by
		where consents.given = 0 and consents.ended = 0`, fromHash, toHash)
	return err
}

// ForgetUnusedConsent deletes a yes whose address the shop no longer has. A no stays, so that no import overrules it.
func ForgetUnusedConsent(tx *sql.Tx, mailHash []byte) error {
	_, err := tx.Exec(`delete from consents where mail_hash = $1 and given > ended
		and not exists (select 1 from customers where mail_hash = $1)
		and not exists (select 1 from people where mail_hash = $1)
		and not exists (select 1 from codes where mail_hash = $1)`, mailHash)
	return err
}

const lettersPurpose = "letters"

// LettersLink returns the link to the page on which an address's owner opts in or out. The link does not reveal the
// address.
func (p *Post) LettersLink(address string) string {
	id := base64.RawURLEncoding.EncodeToString(p.Store.HashMail(address))
	return p.Tickets.URL + "/letters/" + p.Store.Link(lettersPurpose, id)
}

// ReadLettersLink returns the hash of the address in such a link.
func (p *Post) ReadLettersLink(link string) (mailHash []byte, valid bool) {
	id, valid := p.Store.ReadLink(lettersPurpose, link)
	mailHash, err := base64.RawURLEncoding.DecodeString(id)
	return mailHash, valid && err == nil
}

// askAboutLetters asks a buyer to confirm the wish for letters, if that question is open.
func (p *Post) askAboutLetters(ctx context.Context, m *Mail, address string) error {
	c, err := p.Consent(ctx, p.Store.HashMail(address))
	if err == nil && c.IsOpen() {
		m.Note(m.Words.T("letters_question"), m.Words.T("mail_confirm_button"), p.LettersLink(address))
	}
	return err
}
