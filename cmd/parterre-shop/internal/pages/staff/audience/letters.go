package audience

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// lettersPage has a letter that is being written, and those that were sent.
type lettersPage struct {
	newsletter.Letter
	Events  []*catalog.Event
	IsReady bool   // it is shown before it is sent
	Readers int64  // how many would get it
	Tested  string // what became of a test
	Sent    []newsletter.Sent
}

func showLetters(v *frame.Visit) error {
	return showLetter(v, &lettersPage{Letter: newsletter.Letter{ID: rand.Text()}})
}

func showLetter(v *frame.Visit, p *lettersPage) (err error) {
	if p.IsReady {
		if p.Readers, err = v.Letters.Count(v.R.Context(), &p.Letter); err != nil {
			return err
		}
		return v.Show("letters", "Newsletters", p)
	}
	if p.Events, err = v.AllEvents(); err != nil {
		return err
	}
	sent, err := v.Letters.Last(v.R.Context())
	if err != nil {
		return err
	}
	isHidden := func(s newsletter.Sent) bool { return s.Who != v.Me.Key && !v.Covers(s.Event) }
	p.Sent = slices.DeleteFunc(sent, isHidden)
	for i := range p.Sent {
		if at := slices.IndexFunc(p.Events, func(e *catalog.Event) bool { return e.Key() == p.Sent[i].Event }); at >= 0 {
			p.Sent[i].Event = v.EventName(p.Events[at])
		}
	}
	return v.Show("letters", "Newsletters", p)
}

// writeLetter shows a letter, or sends it to its author or to all its readers.
func writeLetter(v *frame.Visit) error {
	l, err := readLetter(v)
	if err != nil {
		return err
	}
	p := &lettersPage{Letter: *l, IsReady: true}
	switch v.R.FormValue("do") {
	case "change":
		p.IsReady = false
	case "test":
		v.Again = func() error { return showLetter(v, p) }
		if p.Tested, err = testLetter(v, l); err != nil {
			return err
		}
	case "send":
		if err := v.Letters.Send(l); err != nil {
			return err
		}
		return v.Done("/staff/letters", "The newsletter is on its way. Emails with tickets are sent first.")
	}
	return showLetter(v, p)
}

func readLetter(v *frame.Visit) (*newsletter.Letter, error) {
	l := &newsletter.Letter{
		ID: v.R.FormValue("id"), Who: v.Me.Key, To: v.R.FormValue("to"), Event: v.R.FormValue("event"),
		Allowed: v.Me.Events, Subject: strings.Join(strings.Fields(v.R.FormValue("subject")), " "),
		Body: strings.ReplaceAll(v.Field("body"), "\r\n", "\n"), IsForShop: v.Covers(shows.All), Language: v.Lang,
	}
	switch {
	case l.ID == "" || !slices.Contains([]string{newsletter.Allowing, newsletter.Visitors, newsletter.Members}, l.To):
		return nil, frame.ErrIncomplete
	case l.To == newsletter.Members && l.Event != "":
		return nil, frame.InvalidAt("event", "Memberships apply to all events.")
	case l.To == newsletter.Visitors && l.Event == "":
		return nil, frame.InvalidAt("event", "Choose the event whose visitors get the newsletter.")
	case l.Subject == "":
		return nil, frame.InvalidAt("subject", "The newsletter needs a subject and a text.")
	case l.Body == "":
		return nil, frame.InvalidAt("body", "The newsletter needs a subject and a text.")
	case l.To == newsletter.Members:
		return l, v.CheckShop()
	}
	return l, nil
}

// testLetter sends a letter to its author, and returns the outcome in words.
func testLetter(v *frame.Visit, l *newsletter.Letter) (string, error) {
	address, err := v.MailField("mail")
	if err != nil {
		return "", err
	}
	if err := v.Letters.Try(v.R.Context(), l, address, i18n.Of(v.R)); err != nil {
		v.Log.Warn("a letter could not be tested", "error", err)
		return "", frame.InvalidAt("mail", "The mail server did not take the test (%s).", err)
	}
	return v.T("The test is on its way to %s.", address), nil
}
