package main

import (
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/internal/poll"
)

// payAs goes from the cart to the tickets with a mail address as it was pasted.
func (b *buyer) payAs(address string) *buyer {
	b.t.Helper()
	b.send("checkout", url.Values{"name": {"Dora"}, "mail": {address}})
	return b.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
}

func TestMailAddressesAreTakenAsPeoplePasteThem(t *testing.T) {
	s := open(t)
	dora := newBuyer(t).choose(s, "1")
	for address, note := range map[string]string{
		"dora@buyer": "after the @", "dörte@buyer.test": "before the @", "dora muster@buyer.test": "?note=mail",
	} {
		dora.send("checkout", url.Values{"name": {"Dora"}, "mail": {address}})
		if !strings.Contains(dora.page, note) && !strings.HasSuffix(dora.at.String(), note) {
			t.Errorf("%s leads to %s: %s", address, dora.at, dora.page)
		}
	}
	const ascii = "dora@xn--kfz-mller-u9a.example"
	dora.payAs("Dora Müller <dora@kfz-müller.example>\u200b")
	s.mail(t, ascii, "Your tickets")
	newBuyer(t).get(s.shop+"/orders").send(`name="mail"`, url.Values{"mail": {ascii}})
	s.mail(t, ascii, "Your orders")

	o := s.signIn(t, "/staff/members", s.key(t, "olga", "box_office"))
	o.fill("Email addresses", "Name\tMail\r\nAnna Muster\t\ufeffanna@buyer.test\r\nAiko\ta..b@docomo.ne.jp\u00a0\r\n"+
		"Uwe <unknown@buyer.test>")
	o.fill("Until", "31 December 2099, 23:59")
	o.press("Make them members")
	o.sees("anna@buyer.test, a..b@docomo.ne.jp, unknown@buyer.test").sees("Left out of the list: Name Mail")
	o.press("No, go back")
	o.sees("0 members now")
	o.press("Make them members")
	o.press("Set 3 memberships")
	o.sees("3 memberships set").sees("Check their addresses:</p>\n<p>unknown@buyer.test")
	s.mail(t, "anna@buyer.test", "Your membership")
	s.mail(t, "a..b@docomo.ne.jp", "Your membership")
	for address, why := range map[string]string{"ben@buyer": "not a whole domain", "jürg@buyer.test": "before the @"} {
		o.isRefused(s.shop+"/staff/members", url.Values{"addresses": {"mia@buyer.test, " + address}}, 422, why)
	}
	o.isRefused(s.shop+"/staff/members", url.Values{"addresses": {"Name;Mail\nAnn;\nBen;\nCid;"}}, 422, "too: Ben; · Cid;")
	twoColumns := []string{"Mail 1;Mail 2\nanna@buyer.test;a..b@docomo.ne.jp"}
	o.isRefused(s.shop+"/staff/members", url.Values{"addresses": twoColumns, "preview": {"yes"}}, 422, "which column")
	asOfRelease := url.Values{"addresses": twoColumns, "do": {"end"}} // it has no preview
	o.take(o.http.PostForm(s.shop+"/staff/members", asOfRelease))
	o.sees("2 memberships ended")
	many := url.Values{"addresses": {strings.Repeat("mia@buyer.test\n", 10_001)}}
	o.isRefused(s.shop+"/staff/members", many, 422, "This list is too long")
	o.find("mailto:" + ascii).sees("dora@kfz-müller.example")
	if erased, err := personaldata.Erase(t.Context(), s.openBooks(t), "<"+ascii+">", nameindex.HasName); erased.Purchases != 1 || err != nil {
		t.Error(erased, err)
	}
}

func TestStaffSeeWhyAMailDoesNotArrive(t *testing.T) {
	s := open(t)
	newBuyer(t).choose(s, "1").payAs("unknown@buyer.test")
	o := s.signIn(t, "/staff/orders", s.key(t, "olga", "box_office", "planner"))
	o.find("unknown@buyer.test").sees("was refused on").sees("User unknown")
	order := o.at.String()

	before := s.box.Greetings()
	o.write("everybody with tickets, about their visit", "Parking").press("Send it to 1 reader")
	db := s.openBooks(t)
	poll.For(t, "the letter to be given up", func() bool {
		var failed int
		succeeds(t, db.QueryRow(`select count(*) from letter_mails where step = 'failed'`).Scan(&failed))
		return failed > 0
	})
	if s.box.Greetings() != before {
		t.Error("a letter was sent to an address that does not exist")
	}

	s.box.Set(fakesmtp.Closing)
	o.get(order)
	o.fill("To", "dora@buyer.test")
	o.fill("Why", "She had mistyped it")
	o.press("Send all tickets")
	o.sees("No emails go out at the moment (421")
	s.box.Set(fakesmtp.None)
	s.mail(t, "dora@buyer.test", "Your tickets")
}
