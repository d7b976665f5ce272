//go:build peers

package operations

import (
	"errors"
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

var (
	caseForm = regexp.MustCompile(`name="case" value="([^"]+)"><input type="hidden" name="amount" value="(\d+)"`)
	moreLink = regexp.MustCompile(`href="([^"]+)">More of these`)
)

// listed returns the cases of some kinds as staff see them on their page.
func (s *storm) listed(clerk *e2e.Buyer, kinds ...string) (cases []sale.Case) {
	for _, kind := range kinds {
		for next := e2e.MoneyPage + "?kind=" + kind; next != ""; {
			page := clerk.Get(next).Sees("Open items").Page
			for _, form := range caseForm.FindAllStringSubmatch(page, -1) {
				purchase, _, _ := strings.Cut(form[1], "/")
				amount, _ := strconv.ParseInt(form[2], 10, 64) // digits
				cases = append(cases, sale.Case{ID: form[1], Kind: kind, Purchase: purchase, Amount: amount})
			}
			next = ""
			if more := moreLink.FindStringSubmatch(page); more != nil {
				next = html.UnescapeString(more[1])
			}
		}
	}
	return cases
}

func byPurchase(cases []sale.Case) map[string]int64 {
	sums := map[string]int64{}
	for _, c := range cases {
		sums[c.Purchase] += c.Amount
	}
	return sums
}

var owedKinds = []string{sale.CaseFailed, sale.CaseRefused, sale.CaseUnclear}

// compareMoney compares bank, core, the shop's books and the staff's page.
func (s *storm) compareMoney(clerk *e2e.Buyer) (*replay.Totals, error) {
	owed := byPurchase(s.listed(clerk, owedKinds...))
	outside, err := s.paidOutside(byPurchase(s.listed(clerk, sale.CaseGiveBack)))
	if err != nil {
		return nil, err
	}
	totals, err := replay.Compare(s.t.Context(), s.core, s.bank, owed, outside, shoptest.Event, shoptest.Parking)
	if err != nil {
		return nil, err
	}
	for _, difference := range totals.Differences {
		err = errors.Join(err, errors.New(difference))
	}
	failed, disputed := byPurchase(s.listed(clerk, sale.CaseFailed)), byPurchase(s.listed(clerk, sale.CaseDispute))
	for purchase, money := range s.bank.Books() {
		// A charge-back gives the buyer the money of a refund that has failed before.
		if disputed[purchase] != money.ChargedBack || money.ChargedBack == 0 && failed[purchase] != money.Failed {
			err = errors.Join(err, fmt.Errorf("%s: the bank has %+v, the page %d as failed and %d as disputed",
				purchase, money, failed[purchase], disputed[purchase]))
		}
	}
	others := []string{sale.CaseMissing, sale.CaseUnknown, sale.CaseStuck, sale.CasePending, sale.CaseUnfunded}
	if cases := s.listed(clerk, others...); len(cases) > 0 {
		err = errors.Join(err, fmt.Errorf("the page also has %+v", cases))
	}
	var captured, refunded int64
	err = errors.Join(err, s.db.QueryRow(`select sum(captured), sum(refunded) from purchases`).Scan(&captured, &refunded))
	if captured != totals.Captured || refunded != totals.Refunded {
		err = errors.Join(err, fmt.Errorf("the shop took %d and gave back %d", captured, refunded))
	}
	return totals, err
}

// agree lets two months pass, in which every refund comes to an end, and waits until all books agree. Many webhooks
// were lost, so a shop is started anew: it begins with its daily comparison.
func (s *storm) agree(clerk *e2e.Buyer) *replay.Totals {
	s.bank.Pass(60)
	s.shops[1].Kill()
	s.startShop(1)
	var totals *replay.Totals
	poll.Until(s.t, func() error {
		s.settle()
		var err error
		totals, err = s.compareMoney(clerk)
		return err
	}, poll.Limit(5*e2e.Patience), poll.Every(5*time.Second))
	return totals
}

// payByHand settles all that is owed, as staff do. The provider must not pay any of it, too.
func (s *storm) payByHand(clerk *e2e.Buyer, before *replay.Totals) {
	cases, owed := s.listed(clerk, owedKinds...), int64(0)
	for _, c := range cases {
		form := url.Values{"case": {c.ID}, "amount": {fmt.Sprint(c.Amount)}, "note": {"Transferred"}, "do": {"settle"}}
		clerk.Take(clerk.HTTP.PostForm(clerk.Resolve(e2e.MoneyPage), form))
		owed += c.Amount
	}
	s.settle()
	var byHand, stillOwed, refunded int64
	for _, money := range s.bank.Books() {
		refunded += money.Refunded
	}
	err := s.db.QueryRow(`select (select -sum(amount) from payments where means = 'bank' and amount < 0), sum(owed)
		from purchases`).Scan(&byHand, &stillOwed)
	if err != nil || owed == 0 || byHand != owed || stillOwed != 0 || refunded != before.Refunded {
		s.t.Errorf("%d were owed, %d paid by hand, %d are still owed, the bank gave back %d: %v",
			owed, byHand, stillOwed, refunded, err)
	}
	kinds := map[string]int{}
	for _, c := range cases {
		kinds[c.Kind]++
	}
	s.t.Logf("staff paid %d by hand: %v", owed, kinds)
}
