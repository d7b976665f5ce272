package staff

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/letters"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// lettersPage has a letter that is being written, and those that were sent.
type lettersPage struct {
	letters.Letter
	Events  []*catalog.Event
	IsReady bool   // it is shown before it is sent
	Readers int64  // how many would get it
	Tested  string // what became of a test
	Sent    []letters.Sent
}

func (v *Visit) showLetters() error {
	return v.showLetter(&lettersPage{Letter: letters.Letter{ID: rand.Text()}})
}

func (v *Visit) showLetter(p *lettersPage) (err error) {
	if p.IsReady {
		if p.Readers, err = v.Letters.Count(v.R.Context(), &p.Letter); err != nil {
			return err
		}
		return v.Show("letters", "Letters", p)
	}
	if p.Events, err = v.events(); err != nil {
		return err
	}
	sent, err := v.Letters.Last(v.R.Context())
	if err != nil {
		return err
	}
	isHidden := func(s letters.Sent) bool { return s.Who != v.Me.Key && !v.covers(s.Event) }
	p.Sent = slices.DeleteFunc(sent, isHidden)
	for i := range p.Sent {
		if at := slices.IndexFunc(p.Events, func(e *catalog.Event) bool { return e.Key() == p.Sent[i].Event }); at >= 0 {
			p.Sent[i].Event = v.EventName(p.Events[at])
		}
	}
	return v.Show("letters", "Letters", p)
}

// writeLetter shows a letter, or sends it to its author or to all its readers.
func (v *Visit) writeLetter() error {
	l, err := v.readLetter()
	if err != nil {
		return err
	}
	p := &lettersPage{Letter: *l, IsReady: true}
	switch v.R.FormValue("do") {
	case "change":
		p.IsReady = false
	case "test":
		v.Again = func() error { return v.showLetter(p) }
		if p.Tested, err = v.testLetter(l); err != nil {
			return err
		}
	case "send":
		if err := v.Letters.Send(l); err != nil {
			return err
		}
		return v.Done("/staff/letters", "The letter is on its way. Mails with tickets are sent first.")
	}
	return v.showLetter(p)
}

func (v *Visit) readLetter() (*letters.Letter, error) {
	l := &letters.Letter{
		ID: v.R.FormValue("id"), Who: v.Me.Key, To: v.R.FormValue("to"), Event: v.R.FormValue("event"),
		Allowed: v.Me.Events, Subject: strings.Join(strings.Fields(v.R.FormValue("subject")), " "),
		Body: strings.ReplaceAll(v.text("body"), "\r\n", "\n"),
	}
	switch {
	case l.ID == "" || !slices.Contains([]string{letters.Allowing, letters.Visitors, letters.Members}, l.To):
		return nil, errIncomplete
	case l.To == letters.Members && l.Event != "":
		return nil, invalidAt("event", "Memberships apply to all events.")
	case l.To == letters.Visitors && l.Event == "":
		return nil, invalidAt("event", "Choose the event whose visitors get the letter.")
	case l.Subject == "":
		return nil, invalidAt("subject", "The letter needs a subject and a text.")
	case l.Body == "":
		return nil, invalidAt("body", "The letter needs a subject and a text.")
	case l.To == letters.Members:
		return l, v.checkShop()
	}
	return l, nil
}

// testLetter sends a letter to its author, and returns the outcome in words.
func (v *Visit) testLetter(l *letters.Letter) (string, error) {
	address, err := v.address("mail")
	if err != nil {
		return "", err
	}
	if err := v.Letters.Try(v.R.Context(), l, address, words.Of(v.R)); err != nil {
		v.Log.Warn("a letter could not be tested", "error", err)
		return "", invalidAt("mail", "The mail server did not take the test (%s).", err)
	}
	return v.T("The test is on its way to %s.", address), nil
}
