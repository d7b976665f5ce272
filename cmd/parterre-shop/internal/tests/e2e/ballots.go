package e2e

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
	"github.com/parterre/parterre/internal/testing/poll"
)

// BallotHouse is a shop whose ballots have a chain and a clock of their own.
type BallotHouse struct {
	*House
	T       *testing.T
	Event   string
	Chain   beacon.Chain
	Ahead   atomic.Int64    // of the real clock
	Service *ballot.Ballots // of a second process
}

// Lottery is a shop whose ballots have a chain and a clock of the test's own. Its beacon is silent.
type Lottery struct {
	*Street
	T             *testing.T
	Chain         *fakebeacon.Beacon
	ahead         atomic.Int64
	Closes, Draws time.Time
	Name          string // of the ballot
	Olga          *PlainBrowser
}

// OpenBallotHouse opens a shop with a beacon, for a ballot at an event.
func OpenBallotHouse(t *testing.T, event string) *BallotHouse {
	drand := fakebeacon.New()
	h := &BallotHouse{T: t, Event: event, Chain: drand.Chain}
	drand.Now = func() time.Time { return time.Now().Add(time.Duration(h.Ahead.Load())) }
	server := httptest.NewServer(drand)
	t.Cleanup(server.Close)
	source := ballot.Source{URL: server.URL, Chain: drand.Chain, Now: drand.Now}
	h.House = OpenHouse(t, func(c *app.Config) {
		WithUsualPauses(c)
		c.Beacon = source
	})
	h.Service = h.Parts(t).Ballots
	mails, err := mailer.Dial(h.MailServer)
	Succeeds(t, err)
	h.Service.Source, h.Service.Post.Server = source, mails
	return h
}

// OpenLottery opens a shop in front of a node, for a ballot that closes in a week.
func OpenLottery(t *testing.T, node, name string) *Lottery {
	l := &Lottery{T: t, Name: name, Chain: fakebeacon.New(), Closes: time.Now().UTC().AddDate(0, 0, 7).Truncate(time.Hour)}
	l.Draws = l.Closes.AddDate(0, 0, 3)
	l.Street = OpenAt(t, node, func(c *app.Config) {
		c.Beacon = ballot.Source{Chain: l.Chain.Chain}
		c.Beacon.Now = func() time.Time { return time.Now().Add(time.Duration(l.ahead.Load())) }
	})
	l.Olga = l.SignIn(t, "/staff/", l.Key(t, "olga", "planner", "box_office"))
	return l
}

// WishOf returns the form of an entry for two places.
func WishOf(name, mail string, dates ...string) url.Values {
	return url.Values{"name": {name}, "mail": {mail}, "date": dates, "places": {"2"}, "category": {"1"}}
}

// Open saves a ballot that takes entries.
func (h *BallotHouse) Open() *ballot.Ballot {
	h.T.Helper()
	e, err := h.Service.Post.Tickets.Catalog.Event(h.T.Context(), h.Event, client.Strong())
	Succeeds(h.T, err)
	now := time.Now()
	Succeeds(h.T, h.Service.Save(h.T.Context(), e, ballot.Settings{
		Opens: now, Closes: now.Add(24 * time.Hour), Draws: now.Add(48 * time.Hour), OfferHours: 12,
	}, nil))
	return h.Read()
}

// Read returns the ballot as it is now.
func (h *BallotHouse) Read() *ballot.Ballot {
	h.T.Helper()
	b, err := h.Service.Of(h.T.Context(), h.Event)
	Succeeds(h.T, err)
	return b
}

// Enter enters and confirms, without waiting for the mail.
func (h *BallotHouse) Enter(b *ballot.Ballot, name, address string, quantity int) error {
	ctx, e := h.T.Context(), &ballot.Entry{Ballot: b, Address: address}
	wish := ballot.Wish{Dates: b.Dates, Quantity: quantity, Category: "1", Name: name}
	return errors.Join(h.Service.Enter(ctx, b, &ballot.Request{Wish: wish, Address: address, Language: "en"}),
		h.DB.QueryRow(`select entry from entries where mail_hash = $1`, h.DB.HashMail(address)).Scan(&e.ID),
		h.Service.Post.Store.ExecTx(`delete from entry_mails where due is not null and busy = 0`), h.Service.Confirm(ctx, e))
}

// Reach moves the clock, and waits for a phase.
func (h *BallotHouse) Reach(at time.Time, phase ballot.Phase) {
	h.T.Helper()
	h.Ahead.Store(int64(time.Until(at) + 5*time.Second))
	poll.Until(h.T, func() error {
		now := h.Read()
		if now.Phase == phase {
			return nil
		}
		Succeeds(h.T, h.DB.ExecTx(`update ballots set due = 0 where busy = 0`))
		return fmt.Errorf("the ballot is not %s: %+v", phase, now)
	})
}

// PutHalls makes the ballot's event with its places in rows of 20, and a fair for other buyers.
func (h *BallotHouse) PutHalls(places int) {
	var rows []string
	for i := range places / 20 {
		rows = append(rows, fmt.Sprintf(`{"key": "%d", "seats": {"count": 20, "y": %d, "dx": 1}}`, i+1, i))
	}
	for event, parts := range map[string]string{
		h.Event: `"sections": [{"key": "A", "category": "1", "rows": [` + strings.Join(rows, ",") + `]}]`,
		"fair":  `"areas": [{"key": "Floor", "category": "1", "capacity": 50000}]`,
	} {
		_, err := h.Core.PutChart(h.T.Context(), event, client.Drawing(`{"categories": [{"key": "1"}], `+parts+`}`))
		Succeeds(h.T, err)
		h.PutEvent(h.T, event, func(s *client.Settings) { s.Chart = event })
	}
}

// FillTimes fills the times in the ballot's form.
func (l *Lottery) FillTimes(draws time.Time) {
	for label, at := range map[string]time.Time{"Entries open": time.Now(), "Entries close": l.Closes, "The draw": draws} {
		SetAttribute(l.Olga.Field(label), "value", at.UTC().Format("2006-01-02T15:04"))
	}
}

// PassTo moves the clock, and lets the shop look at its ballots.
func (l *Lottery) PassTo(at time.Time) {
	l.ahead.Store(int64(time.Until(at)))
	_, err := l.OpenBooks(l.T).Exec(`update ballots set due = 0 where busy = 0`)
	Succeeds(l.T, err)
}

// Signature returns what the beacon publishes at the time of the draw.
func (l *Lottery) Signature() string { return l.Chain.Sign(l.Chain.Chain.RoundAt(l.Draws)) }

// EntryOf opens the link that an address got for its entry.
func (s *Street) EntryOf(t *testing.T, mail string) *Buyer {
	t.Helper()
	return NewBuyer(t).Get(regexp.MustCompile(`http\S+/entry/\S+`).FindString(s.Mail(t, mail, "Confirm your entry").Text))
}

// EnterFarm enters and confirms ten addresses of one domain.
func (l *Lottery) EnterFarm(dates ...string) (entries []*Buyer) {
	for i := range 10 {
		wish := WishOf(fmt.Sprintf("Tom %c", 'A'+i), fmt.Sprint("t", i, "@mailfarm.example"), dates...)
		NewBuyer(l.T).Get(l.Shop+"/b/"+l.Name).Send("Enter the ballot", wish)
	}
	for i := range 10 {
		entries = append(entries, l.EntryOf(l.T, fmt.Sprint("t", i, "@mailfarm.example")).Send("Confirm my", url.Values{}))
	}
	return entries
}
