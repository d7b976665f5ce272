package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

func mailSays(t *testing.T, m *fakesmtp.Mail, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(m.Text, text) {
			t.Errorf("%q does not say %q: %s", m.Subject, text, m.Text)
		}
	}
}

func (s *street) moveTo(t *testing.T, event string, at time.Time) {
	t.Helper()
	if _, err := s.core.PatchEvent(t.Context(), event, client.Settings{StartsAt: &at}); err != nil {
		t.Fatal(err)
	}
}

func TestTheMailOfANewDateHasBothDatesAReasonAndReturns(t *testing.T) {
	const times, reason = "/staff/events/" + shoptest.Event + "/times", "Our <b>Prospero</b> is ill.\nWe are sorry."
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.returns = 0 })
	s.moveTo(t, shoptest.Event, time.Date(2040, 4, 1, 19, 30, 0, 0, time.UTC))
	anna, ben := newBuyer(t).buy(s, "anna", "2"), buyBooth(t, openBooth(t, s))
	if strings.Contains(anna.page, "/return") {
		t.Fatal("the shop takes no returns, and offers one")
	}
	o := s.signIn(t, times, s.key(t, "olga", "planner"))
	o.fill("Begins", "1 May 2040, 19:30")
	o.press("Save the times")
	o.fill("In English", reason)
	o.fill("Returns until", "1 May 2020, 12:00")
	o.pressRefused("Set the new date", http.StatusUnprocessableEntity, "must be in the future")
	o.open(times)
	o.fill("Begins", "1 May 2040, 19:30")
	o.press("Save the times")
	o.fill("In English", reason)
	o.fill("Returns until", "15 April 2040, 12:00")
	o.press("Set the new date")

	var news *fakesmtp.Mail
	poll.For(t, "a mail that names the new date", func() bool {
		for _, m := range s.box.Mails() {
			if strings.Contains(m.Text, "New date: Tue 1 May 2040, 19:30") {
				news = m
			}
		}
		return news != nil
	})
	link := s.shop + anna.at.Path + "?return#return"
	mailSays(t, news, "Previous date: Sun 1 April 2040, 19:30", "Our <b>Prospero</b> is ill.", "15 April", link)
	if strings.Contains(news.HTML, "<b>Prospero") {
		t.Error("the house's words became HTML")
	}
	anna.get(link).sees(`id="return" open`).sees("15 April")
	anna.send("/return", url.Values{"ticket": anna.tickets()[:1]}).sees("50.00")
	if ben.get(ben.at.String()); strings.Contains(ben.page, "/return") {
		t.Error("another event's tickets can be returned, too")
	}

	s.moveTo(t, shoptest.Event, time.Time{}) // through the API, for another reason
	again := s.mail(t, "anna@buyer.test", "Opening night has been postponed")
	if mailSays(t, again, "Previous date: Tue 1 May 2040, 19:30", link); strings.Contains(again.Text, "Prospero") {
		t.Errorf("the words about the first change are repeated: %s", again.Text)
	}
	o.open(times)
	o.fill("Returns until", "")
	o.press("Save the times")
	poll.For(t, "returns to close", func() bool { return !strings.Contains(anna.get(link).page, "/return") })
}

func TestTheMailOfACancellationHasTheReason(t *testing.T) {
	for name, delay := range map[string]time.Duration{"the notice": 0, "the refund": time.Hour} {
		t.Run(name+" is first", func(t *testing.T) {
			s := openAt(t, shoptest.StartNode(t), func(c *config) { c.noticeDelay = delay })
			newBuyer(t).buy(s, "anna", "1")
			o := s.signIn(t, "/staff/events/"+shoptest.Event+"/cancel", s.key(t, "olga", "planner"))
			o.fill("In German", "Das Dach ist undicht.")
			o.press("Cancel the event for good")
			if _, err := s.openBooks(t).Exec(`update cancelled_events set due = created where due is not null`); err != nil {
				t.Fatal(err)
			}
			mailSays(t, s.mail(t, "anna@buyer.test", "Opening night has been cancelled"), "Das Dach ist undicht.")
		})
	}
}
