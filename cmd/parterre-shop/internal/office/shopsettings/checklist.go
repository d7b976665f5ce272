package shopsettings

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Step is something that a shop needs before its first sale.
type Step struct {
	Name   i18n.Label
	Path   string // of its page
	Button i18n.Label
	Text   *i18n.Text // what is set, or what is missing
	IsDone bool

	isForOperators bool
}

// Role returns the role that the step's page needs.
func (s Step) Role() string {
	if s.isForOperators {
		return "operator"
	}
	return "planner"
}

func (s Step) doneIf(isDone bool, text *i18n.Text) Step {
	if isDone {
		s.IsDone, s.Text = true, text
	}
	return s
}

const (
	probeLimit = 8 * time.Second
	probeValid = time.Minute // after a success
)

// Checklist computes the steps. While the shop is closed, it tries mail server and provider; later the checks of the
// shop's health do that.
func (h *House) Checklist(ctx context.Context) ([]Step, error) {
	vat, err := h.vatStep(ctx)
	if err != nil {
		return nil, err
	}
	steps := []Step{h.organisationStep(), h.mailStep(ctx), vat, h.paymentsStep(ctx), h.legalStep()}
	if !h.IsClosed {
		return steps, nil
	}

	event, err := h.eventStep(ctx)
	if err != nil {
		return nil, err
	}
	return append(steps, event), nil
}

// Open opens a closed shop, if all steps are done.
func (h *House) Open(ctx context.Context) error {
	if !h.IsClosed {
		return nil
	}
	steps, err := h.Checklist(ctx)
	if err = cmp.Or(err, needAll(steps...)); err != nil {
		return err
	}
	return h.Save(ctx, Values{state: opened})
}

// CheckTill returns why the till of a closed shop cannot sell yet; nil = it can.
func (h *House) CheckTill(ctx context.Context) error {
	if !h.IsClosed {
		return nil
	}
	vat, err := h.vatStep(ctx)
	return cmp.Or(err, needAll(h.organisationStep(), vat))
}

func needAll(steps ...Step) error {
	for _, s := range steps {
		if !s.IsDone {
			return i18n.NewText("First finish the step “%s” under “Get ready to sell”.", s.Name).At("")
		}
	}
	return nil
}

func (h *House) organisationStep() Step {
	lines := strings.Split(h.Post.Tickets.Words("").Seller(), "\n")
	return Step{
		Name: "Organisation", Path: "/staff/organisation", Button: "Enter the address",
		Text: i18n.NewText("Receipts and the legal notice need your name and address"),
	}.doneIf(lines[0] != "", i18n.NewText("Sold by %s", strings.Join(lines[:min(2, len(lines))], ", ")))
}

func (h *House) mailStep(ctx context.Context) Step {
	from, err := mailaddr.ReadSender(h.Post.From)
	step := Step{
		Name: "Email", Path: "/staff/email", Button: "Set up email", isForOperators: true,
		Text: i18n.NewText("Emails with tickets wait until there is a mail server"),
	}
	if err != nil || !h.Post.Server.IsSet() {
		return step
	}
	return h.probe(ctx, step, i18n.NewText("Sent as %s", from.Address), func(ctx context.Context) error {
		_, err := h.Post.Server.Probe(ctx, from.Address, from.Address)
		if f, is := errors.AsType[*mailer.Failure](err); is && !mailer.IsOutage(f) && !f.IsUnexplained() {
			return nil // only the sender's own mailbox is missing
		} else if err != nil {
			text, _ := explainMail(err, "")
			return text
		}
		return nil
	})
}

func (h *House) paymentsStep(ctx context.Context) Step {
	shop := h.Post.Tickets.Sale
	step := Step{
		Name: "Payments", Path: "/staff/payments", Button: "Set up payments", isForOperators: true,
		Text: i18n.NewText("Connect Stripe, or sell at the till and on invoice only"),
	}
	if !shop.IsOnline() {
		return step.doneIf(shop.IsOffline, i18n.NewText("No online payment"))
	}
	if shop.Pay.IsTest() { // anybody could pay with a card for tests
		step.Text = i18n.NewText("The key is for tests: tickets are valid, but no money moves.")
		if h.IsClosed {
			step.Text = i18n.NewText("The key is for tests. Try a purchase through the preview, refund it, " +
				"and then paste the live key")
		}
		return step
	}
	return h.probe(ctx, step, i18n.NewText("Online, with %s", shop.Pay.Name()), func(ctx context.Context) error {
		checked, err := h.shopToCheck(ctx)
		if err != nil {
			return err
		}
		_, err = shop.Pay.Check(ctx, checked)
		return err
	})
}

// probe returns a step that is done, unless the shop is closed and a try fails.
func (h *House) probe(ctx context.Context, step Step, done *i18n.Text, try func(context.Context) error) Step {
	if !h.IsClosed {
		return step.doneIf(true, done)
	}
	_, err := h.probed.Read(ctx, step.Path, probeValid, func(ctx context.Context) (struct{}, error) {
		ctx, cancel := context.WithTimeout(ctx, probeLimit)
		defer cancel()
		return struct{}{}, try(ctx)
	})
	step.Text = i18n.NewText("The test failed: %s", err)
	return step.doneIf(err == nil, done)
}

// vatStep asks a new shop for the rate of all events. An open shop may have set its rates event by event.
func (h *House) vatStep(ctx context.Context) (Step, error) {
	var scope, category string
	var rate int
	err := h.Post.Store.QueryRowContext(ctx, `select scope, category, rate from vat_rates order by scope, category limit 1`).
		Scan(&scope, &category, &rate)
	return Step{
		Name: "VAT", Path: "/staff/paper?step=vat#vat", Button: "Set the VAT",
		Text: i18n.NewText("Enter the rate in your prices, or 0 if you charge none"),
	}.doneIf(err == nil && (scope+category == shows.All || !h.IsClosed),
		i18n.NewText("%s in ticket prices and fees", shows.FormatRate(rate)+"\u00a0%")), store.Optional(err)
}

func (h *House) legalStep() Step {
	written := h.Post.Tickets.Words("").Own()
	hasTerms, hasPrivacy := slices.Contains(written, "terms"), slices.Contains(written, "privacy")
	missing := i18n.NewText("Customers accept your terms when they pay")
	if hasTerms {
		missing = i18n.NewText("The privacy notice is still missing")
	} else if hasPrivacy {
		missing = i18n.NewText("The terms are still missing")
	}
	return Step{
		Name: "Terms and privacy", Path: "/staff/legal", Button: "Add the texts", Text: missing,
	}.doneIf(hasTerms && hasPrivacy, i18n.NewText("Both texts are published"))
}

func (h *House) eventStep(ctx context.Context) (Step, error) {
	step := Step{
		Name: "Your first event", Path: "/staff/new-event", Button: "Create an event",
		Text: i18n.NewText("It needs a name, a date, a number of places and a price"),
	}

	events, err := h.comingEvents(ctx)
	if err != nil {
		return step, err
	}
	for _, e := range slices.DeleteFunc(events, (*catalog.Event).IsCancelled) {
		step.Path = "/staff/events/" + e.Key()
		step.Button = "Open the event"
		switch {
		case e.OnSale():
			return step.doneIf(true, i18n.NewText("%s goes on sale with the shop", e.Title())), nil
		case len(e.Prices) == 0:
			step.Text = i18n.NewText("%s has no prices yet", e.Title())
		default:
			step.Text = i18n.NewText("%s is not on sale yet", e.Title())
		}
	}
	return step, nil
}
