package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// The fraud rules count the recent purchases of the same buyer, card and client address. Beyond a bound, the shop asks
// the bank to check the buyer, or refuses. The "origin" of a purchase or form stands for its client's address. A
// "choice" is a line that a buyer has chosen, which is any line but an extra such as parking.

// FraudRules say when a purchase looks like fraud. A rule whose bound is 0 is off.
type FraudRules struct {
	// Window is how far back purchases count.
	Window time.Duration
	// AskBank and Refuse bound the purchases of the same buyer, or with the same card. Above AskBank the bank checks
	// the buyer, and above Refuse the shop refuses. AskBank also applies to the count for a client address.
	AskBank, Refuse int
	// RefuseAddress is how many choices one client address may make. Unpaid ones count, since each holds places.
	RefuseAddress int
}

// AdmitsForm counts a form that a client sends, such as a sign-up, and reports whether the client is still within
// RefuseAddress. A form counts even if its mail address has signed up before: otherwise the first refusal would tell
// who has. form is the kind of form, such as "ballot", and each kind is counted apart. device is an ID for a sender
// that repeats its form by itself, or "". Forms with the same device count once.
func (s *Sale) AdmitsForm(tx *sql.Tx, form, origin, device string, now time.Time) (bool, error) {
	if origin == "" || s.Rules.RefuseAddress == 0 {
		return true, nil
	}

	// One statement counts the client's forms and adds this one. A form without a device gets a random name, and so
	// counts each time.
	sender := form + " " + origin
	id := fmt.Sprintf("%x", s.Store.HashMail(sender+" "+cmp.Or(device, rand.Text())))
	isAdmitted, err := store.Changed(tx.Exec(`insert into sent_forms (form, origin, created) select $1, $2, $3
		where (select count(*) from sent_forms where origin = $2 and created >= $4) < $5
		on conflict (form) do update set created = excluded.created`,
		id, sender, now.UnixMilli(), now.Add(-s.Rules.Window).UnixMilli(), s.Rules.RefuseAddress))
	if err != nil {
		return false, err
	}

	if !isAdmitted {
		s.Audience.AddressRefused(origin)
	}
	return isAdmitted, nil
}

// Decision is what follows from the rules.
type Decision string

// The decisions.
const (
	GoOn    Decision = "go_on"
	AskBank Decision = "ask_bank" // it asks the buyer for a second factor
	Refuse  Decision = "refuse"
)

// risk is a decision and what led to it.
type risk struct {
	Decision Decision
	rule     string // the rule that has decided, such as "same_card"
	facts    string // what that rule has found, in words
}

// newChoices returns how many of the purchase's choices the database does not count yet in purchases.choices. These are
// the lines that have no deadline so far.
func (p *Purchase) newChoices() (count int) {
	for _, l := range p.Chosen() {
		if l.Until == 0 {
			count++
		}
	}
	if p.PayUntil == 0 { // the cart is filled for the first time, and the column counts its first line from the start
		count--
	}
	return max(0, count)
}

// assessLines applies the rules to the new lines of a purchase. It returns the next step if they refuse them: a cart
// loses a new line, and any other purchase ends. Otherwise next is the zero value.
func (s *Sale) assessLines(ctx context.Context, p *Purchase) (next jobs.Next, err error) {
	at := slices.IndexFunc(p.Lines, func(l *Line) bool { return l.Until == 0 && !l.IsExtra })
	if at < 0 {
		return next, nil
	}

	r, err := s.assess(ctx, p)
	if err != nil {
		return next, err
	}
	if r.Decision != Refuse {
		return next, nil
	}

	next = p.cannotHold(ReasonRefusedByRule)
	if p.PayUntil > 0 { // it has been a cart before
		next = p.turnDown(p.Lines[at], ReasonRefusedByRule)
	}
	next.Write = store.InOrder(next.Write, r.write(p))
	return next, nil
}

// assess applies the rules before places are held, and before the provider is asked for anything. Unpaid purchases do
// not count against a mail address, which anybody can type, and later purchases do not count against earlier purchases.
// Each line counts when it is held, and a cart that has got its lines is not refused for them later.
func (s *Sale) assess(ctx context.Context, p *Purchase) (*risk, error) {
	recent, err := s.countRecentPurchases(ctx, p)
	if err != nil {
		return nil, err
	}
	ofOrigin := recent.ofOrigin
	if p.Step == Hold && p.Origin != "" { // before a hold, each line counts, and not only each purchase
		ofOrigin = recent.choicesOfOrigin + p.newChoices()
	}

	const originRule = "same_connection"
	r := &risk{Decision: GoOn}
	r.apply(&s.Rules, "same_buyer", recent.ofBuyer, s.Rules.Refuse)
	r.apply(&s.Rules, originRule, ofOrigin, s.Rules.RefuseAddress)
	if r.Decision == Refuse && r.rule == originRule {
		s.Audience.AddressRefused(p.Origin)
	}
	return r, nil
}

// recentPurchases counts the purchases that the rules hold against a purchase.
type recentPurchases struct {
	ofBuyer         int // the sold purchases with the same mail address, and the purchase itself
	ofOrigin        int
	choicesOfOrigin int
}

func (s *Sale) countRecentPurchases(ctx context.Context, p *Purchase) (recent recentPurchases, _ error) {
	since := time.Now().Add(-s.Rules.Window).UnixMilli()
	until := p.Created
	isLineJoining := p.Step == Hold && p.PayUntil > 0
	if isLineJoining { // all purchases up to now count, and the cart itself, even if it is older than Window
		since, until = min(since, p.Created), math.MaxInt64
	}

	// The condition that same.origin is not empty lets the database use the partial index purchases_origin.
	err := s.Store.QueryRowContext(ctx, `select
		(select count(*) from people one join people other on other.mail_hash = one.mail_hash
			join purchases p on p.purchase = other.purchase where one.purchase = $1 and p.created >= $2
			and (p.sold_at > 0 or p.purchase = one.purchase)),
		count(*), cast(coalesce(sum(same.choices), 0) as bigint)
		from purchases own join purchases same on same.origin = own.origin
		where own.purchase = $1 and same.origin != '' and same.created >= $2 and same.created <= $3`,
		p.ID, since, until).Scan(&recent.ofBuyer, &recent.ofOrigin, &recent.choicesOfOrigin)
	return recent, err
}

// assessCard applies the rules to the card, once the buyer has paid with it.
func (s *Sale) assessCard(ctx context.Context, money *pay.Payment) (*risk, error) {
	if money.Risky {
		return &risk{Decision: Refuse, rule: "provider", facts: "it advises against the payment"}, nil
	}

	r := &risk{Decision: GoOn}
	if money.Card == "" {
		return r, nil
	}

	since := time.Now().Add(-s.Rules.Window).UnixMilli()
	var count int
	err := s.Store.QueryRowContext(ctx, `select count(*) from purchases where card = $1 and card != '' and created >= $2`,
		money.Card, since).Scan(&count)
	if err != nil {
		return nil, err
	}

	r.apply(&s.Rules, "same_card", count+1, s.Rules.Refuse) // this purchase's row does not have its card yet
	return r, nil
}

// refuse gives the places back, and records the reason.
func (p *Purchase) refuse(r *risk) jobs.Next {
	next := p.undo(ReasonRefusedByRule)
	next.Write = store.InOrder(next.Write, r.write(p))
	return next
}

// apply makes the decision stricter if a rule's count of purchases calls for that. refuse is the highest count that
// this rule does not refuse; 0 = it never refuses.
func (r *risk) apply(rules *FraudRules, rule string, purchases, refuse int) {
	facts := fmt.Sprintf("%d purchases in %s", purchases, rules.Window)
	switch {
	case refuse > 0 && purchases > refuse:
		*r = risk{Decision: Refuse, rule: rule, facts: facts}
	case rules.AskBank > 0 && purchases > rules.AskBank && r.Decision == GoOn:
		*r = risk{Decision: AskBank, rule: rule, facts: facts}
	}
}

// write records the decision and its reason. Its time is part of the table's key. So if the last decision has the same
// time or a later one, the statement takes the millisecond after that.
func (r *risk) write(p *Purchase) func(*sql.Tx) error {
	return store.Statement(`insert into risk_checks (purchase, at, decision, rule, facts) values ($1,
		coalesce((select max(at) + 1 from risk_checks where purchase = $1 and at >= $2), $2), $3, $4, $5)`,
		p.ID, jobs.Now(), string(r.Decision), r.rule, r.facts)
}
