package check

import (
	"fmt"
	"slices"
	"sync"

	"github.com/parterre/parterre/bench/check/rules"
)

// Payment holds the deciding answers to all requests with one key. They all have the same reference, which no other
// payment has. So the order of the answers does not matter: an order and a refund never go together.
type Payment struct {
	Key     string
	Answers []PaymentAnswer
	// Promised says that all requests were decided at feature level 7 or later.
	Promised bool
}

// PaymentAnswer is the answer to one sale or confirmation.
type PaymentAnswer struct {
	Request  string // in words, for a finding
	Code     string // "" = success
	GiveBack bool   // the answer tells the shop to give the money back
	Created  bool   // the status was 201
	Orders   []string
}

// Payments checks the rule for payments while a run goes on. The zero value is ready, and safe for concurrent use.
type Payments struct {
	mu               sync.Mutex
	checked, skipped int
	findings         []rules.Finding
}

// maxPaymentFindings bounds the violations that are kept.
const maxPaymentFindings = 1_000

// Add checks a payment whose requests have all been decided.
func (all *Payments) Add(p *Payment) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if !p.Promised {
		all.skipped++
		return
	}
	all.checked++
	violation := p.violation()
	if violation == "" || len(all.findings) == maxPaymentFindings {
		return
	}
	f := rules.Finding{Says: "the payment " + p.Key + " " + violation}
	for _, a := range p.Answers {
		f.Around = append(f.Around, fmt.Sprintf("%s: %s %v", a.Request, a.Code, a.Orders))
	}
	all.findings = append(all.findings, f)
}

// violation describes how the answers break the rule, or returns "".
func (p *Payment) violation() string {
	var bought []string // other answers may show a part of the purchase
	for _, a := range p.Answers {
		if len(a.Orders) > len(bought) {
			bought = a.Orders
		}
	}
	for _, a := range p.Answers {
		if a.GiveBack && len(bought) > 0 {
			return "has an order, and was given back after " + a.Code
		}
		others := slices.ContainsFunc(a.Orders, func(order string) bool { return !slices.Contains(bought, order) })
		if others || a.Created && len(a.Orders) < len(bought) {
			return "has bought twice"
		}
	}
	return ""
}

// check adds the findings to a result. The load must be over.
func (all *Payments) check(r *rules.Result) {
	if all == nil {
		r.Missing("payments with several bodies", rules.Payments)
		return
	}
	r.Checked(rules.Payments, all.checked)
	r.Skipped(rules.Payments, all.skipped, "they began below feature level 7")
	for _, f := range all.findings {
		r.Broken(rules.Payments, f)
	}
}
