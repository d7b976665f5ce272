//go:build peers

package operations

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// buyersPerCard is how many buyers a storm has for each of its gift cards. Several of them use each card.
const buyersPerCard = 20

// makeCodes gives a storm a bank account, a code that runs out, a code for bank transfers, and gift cards.
func (s *storm) makeCodes() {
	s.ask("/", nil) // the keys and the tables are there
	argument := func(flag string) string { return s.args[slices.Index(s.args, flag)+1] }
	keys, err := store.ReadKeys(argument("--keys"))
	e2e.Succeeds(s.t, err)
	s.books, err = store.Open(s.t.Context(), argument("--database"), keys, slog.New(slog.DiscardHandler))
	e2e.Succeeds(s.t, err)
	s.t.Cleanup(func() { _ = s.books.Close() })
	account := &remittance.Account{IBAN: "CH9300762011623852957"}
	account.Address = remittance.Address{Name: "Theatre", Postcode: "8001", Town: "Zürich", Country: "CH"}
	e2e.Succeeds(s.t, (&sale.Sale{Store: s.books}).SetAccount(account))
	e2e.MakeCode(s.t, s.books, &codes.Code{Kind: codes.Plain, Name: "FIFTH", Percent: 20_00, Uses: int64(*purchases / 5)})
	e2e.MakeCode(s.t, s.books, &codes.Code{Kind: codes.Plain, Name: "SCHOOLS", Bank: true})
	for i := range *purchases/buyersPerCard + 1 {
		e2e.MakeCode(s.t, s.books, &codes.Code{
			Kind: codes.GiftCard, Name: fmt.Sprint("CARD", i), Amount: 330_00, Currency: "CHF",
		})
	}
}

func (b *someone) use(code string) { b.ask(b.order+"/code", url.Values{"code": {code}}) }

// useCodes may type codes and a gift card into a cart. It reports whether the buyer has bought on an invoice.
func (b *someone) useCodes() (isOver bool) {
	if rand.IntN(4) == 0 {
		b.use(fmt.Sprint("card", rand.IntN(*purchases/buyersPerCard+1)))
	}
	switch rand.IntN(5) {
	case 0:
		b.use("fifth")
	case 1:
		b.use("schools")
		b.buyOnInvoice()
		return true
	}
	return false
}

// orderOnInvoice returns the invoice's number and the order's page, or "" if the order fails or takes too long.
func (b *someone) orderOnInvoice() (number, page string) {
	var hasFailed bool
	hasEnded := poll.ComesTrue(func() bool {
		_, to := b.ask(b.order+"/checkout?by=bank", e2e.BankBuyer(b.name))
		page, _ = b.ask(b.order, nil)
		hasFailed = strings.Contains(to, "no_transfer") || strings.Contains(page, "Order not completed")
		return hasFailed || strings.Contains(page, "/invoices/")
	}, poll.Limit(e2e.Patience), poll.Every(time.Second))
	if !hasEnded || hasFailed {
		return "", ""
	}
	number, _, _ = strings.Cut(page[strings.Index(page, "/invoices/")+len("/invoices/"):], `"`)
	return number, page
}

// buyOnInvoice orders on an invoice, and may return a ticket before or after paying it. Some buyers never pay.
func (b *someone) buyOnInvoice() {
	number, page := b.orderOnInvoice()
	if number == "" {
		return
	}
	steps := []func(){
		func() { b.transfer(number) },
		func() { b.ask(b.order+"/return", url.Values{"ticket": (&e2e.Buyer{Page: page}).Tickets()[:1]}) },
	}
	for _, i := range rand.Perm(len(steps))[:rand.IntN(len(steps)+1)] {
		steps[i]()
	}
}

// transfer pays what an invoice asks for. Staff send the bank's file until the payment is booked.
func (s *storm) transfer(number string) {
	kind, body, form := "", []byte(nil), url.Values{"key": {s.clerk}}
	isPaid := poll.ComesTrue(func() bool {
		var reference string
		var toPay int64
		if body == nil {
			if s.db.QueryRow(`select reference, to_pay from invoices where cast(number as text) = $1`, number).
				Scan(&reference, &toPay) != nil {
				return false
			}
			if toPay == 0 { // a gift card has paid it all
				return true
			}
			kind, body = e2e.BankForm(s.t, e2e.Statement(fmt.Sprintf("%d.%02d", toPay/100, toPay%100), reference))
		}
		clerk, shop := e2e.NewBuyer(s.t).HTTP, "http://"+s.shops[rand.IntN(2)].address
		if !answerHas(clerk.PostForm(shop+"/staff/sign-in", form))("Sign out") {
			return false
		}
		if !answerHas(clerk.Post(shop+"/staff/bank", kind, bytes.NewReader(body)))("Booked by their reference") {
			return false
		}
		var id, state, reason string
		err := s.db.QueryRow(`select transfer, state, reason from transfers join transfer_purchases using (transfer)
			join invoices using (purchase) where cast(number as text) = $1`, number).Scan(&id, &state, &reason)
		if err == nil && state == "booked" {
			return true
		}
		if reason == "too_much" { // a ticket was returned first
			answerHas(clerk.PostForm(shop+"/staff/bank/book", url.Values{"transfer": {id}, "invoices": {number}}))
		}
		return false
	}, poll.Limit(5*e2e.Patience), poll.Every(500*time.Millisecond))
	if !isPaid {
		s.t.Errorf("the payment of invoice %s was not read in time", number)
	}
}

// answerHas returns a function that reports whether an answer has come, and has a text.
func answerHas(answer *http.Response, err error) func(string) bool {
	var page []byte
	if err == nil {
		page, _ = io.ReadAll(answer.Body) // a page that is cut off lacks the text
		_ = answer.Body.Close()
	}
	return func(text string) bool { return bytes.Contains(page, []byte(text)) }
}

// endInvoices lets the time for all open invoices run out. An exchange has paid a part with its old tickets, so it is
// not cancelled: it becomes an open item, and its tickets stay withheld until the rest comes.
func (s *storm) endInvoices() {
	e2e.Succeeds(s.t, saletest.NoteStatement(s.books))
	_, err := s.books.Exec(`update purchases set pay_until = 1, due = 1 where step = 'owed'`)
	e2e.Succeeds(s.t, err)
	s.settle()
	late, err := s.books.Texts(s.t.Context(), `select cast(min(i.number) as text) from purchases p
		join invoices i on i.purchase = p.purchase
		join money_cases c on c.purchase = p.purchase and c.kind = 'missing' and c.amount = p.outstanding
		where p.billing = 'withheld' and exists (
			select 1 from payments m where m.purchase = p.purchase and m.means = 'credit' and m.amount > 0)
		group by p.purchase`)
	if err != nil || len(late) == 0 {
		s.t.Errorf("no exchange with an unpaid invoice is an open item: %v", err)
	}
	for _, number := range late {
		s.transfer(number)
	}
	s.settle()
}

// paidOutside returns what each purchase has from gift cards and transfers, less what staff are told to give back.
func (s *storm) paidOutside(toGiveBack map[string]int64) (map[string]int64, error) {
	paid := map[string]int64{}
	for scan := range s.books.Rows(s.t.Context(), `select purchase, amount from payments`) {
		var purchase string
		var amount int64
		if err := scan(&purchase, &amount); err != nil {
			return nil, err
		}
		paid[purchase] += amount
	}
	for purchase, amount := range toGiveBack {
		paid[purchase] -= amount
	}
	return paid, nil
}

// compareCodesAndInvoices checks uses, gift cards, transfers and invoices against the purchases.
func (s *storm) compareCodesAndInvoices() {
	count := func(rows string) int64 { return e2e.NumberOf(s.t, s.books, `select count(*) from `+rows) }
	for fault, rows := range map[string]string{
		"codes with wrong uses": `codes c where uses > 0 and used > uses or kind = 'code'
			and used != (select coalesce(sum(code_uses), 0) from purchases p where p.code = c.code)`,
		"failed purchases with uses": `purchases where step = 'failed' and code_uses > 0`,
		"gift cards with a wrong balance": `codes c where kind = 'gift_card' and (balance < 0
			or balance != amount - (select coalesce(sum(m.amount), 0) from payments m where m.till = c.code))`,
		"gaps in the invoices": `shop where invoices != (select count(*) from invoices)
			or invoices != (select coalesce(max(number), 0) from invoices)`,
		"transfers that were not booked once": `transfers t where amount !=
			(select coalesce(sum(m.amount), 0) from payments m where m.payment = 'bank/' || t.transfer || '/0')`,
		"unpaid purchases": `purchases where outstanding > 0`,
		"paid tickets that are withheld": `purchases p where billing in ('withheld', 'lapsed') and exists (
			select 1 from tickets t where t.event = p.event and t.order_id = p.hold and t.cancelled_at is null)`,
	} {
		if n := count(rows); n > 0 {
			s.t.Errorf("%d %s", n, fault)
		}
	}
	ctx, shop := s.t.Context(), salestub.Complete(&sale.Sale{Store: s.books})
	ids, err := s.books.Texts(ctx, `select purchase from purchases where billing != ''`)
	e2e.Succeeds(s.t, err)
	for _, id := range ids {
		p, err := shop.Find(ctx, id)
		e2e.Succeeds(s.t, err)
		invoices, err := shop.InvoicesOf(ctx, p)
		e2e.Succeeds(s.t, err)
		differs := p.Payments.Sum() + p.Outstanding // which the core's orders were compared with
		for i := range invoices {
			differs -= invoices[i].Total()
		}
		if differs != 0 {
			s.t.Errorf("%s: its invoices differ by %d", id, differs)
		}
	}
	for _, rows := range []string{
		`invoices`, `transfers`, `purchases where billing = 'lapsed'`, `payments where means = 'gift' and amount > 0`,
		`payments where means = 'gift' and amount < 0`, `purchases where code_uses > 0`,
	} {
		s.t.Logf("%d %s", count(rows), rows)
		if count(rows) == 0 {
			s.t.Errorf("the storm had no %s", rows)
		}
	}
}
