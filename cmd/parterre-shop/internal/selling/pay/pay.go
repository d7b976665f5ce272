package pay

import (
	"context"
	"errors"
	"iter"
	"net/http"
	"time"
)

// State is the state of a payment.
type State string

// The states of a payment.
const (
	Open       State = "open"       // the buyer has not paid yet
	Arriving   State = "arriving"   // the buyer has paid, and the bank has not said yet whether the money comes
	Authorised State = "authorised" // the amount is reserved, and can be captured or given up
	Paid       State = "paid"       // the money was taken; it can be given back
	Cancelled  State = "cancelled"  // nothing was taken, nor will it be
)

// Payment is the provider's record of a payment. Money is in minor units.
type Payment struct {
	ID       string
	URL      string // where the buyer pays, while it is open
	State    State
	Bounced  bool // it is cancelled, since the bank said no after the buyer had paid
	Currency string
	Amount   int64
	Captured int64
	// Refunded is the sum of the refunds that have not failed. Pending is the part of it that has not left yet.
	Refunded, Pending int64
	// ChargedBack is what the buyer's bank has taken back, for good or until a dispute is decided.
	ChargedBack int64
	Refunds     []Refund // the oldest first
	Disputes    []Dispute
	// Marks has a word for each refund and dispute, which changes with its state. A [Hint] with one of them is no news.
	Marks []string
	// Method is how the buyer has paid, as "card" or "paypal".
	Method string
	// RefundUntilMillis is when the method stops taking refunds; 0 = no such limit is known.
	RefundUntilMillis int64
	// Card tells cards, and accounts such as PayPal's, apart without revealing them; "" = the method names no payer.
	Card string
	// HidesCard means that the provider's own wallet has paid, and does not say with which card.
	HidesCard bool
	// Risky means that the provider advises against the payment.
	Risky bool
	About
	// Reference is the name under which the provider shows it once somebody has paid.
	Reference string
}

// Kept returns how much of the payment the seller has.
func (p *Payment) Kept() int64 { return p.Captured - p.Refunded - p.ChargedBack }

// RefundState is the state of a refund.
type RefundState string

// The states of a refund. Any of the others can still become RefundFailed.
const (
	RefundSent     RefundState = "sent"
	RefundPending  RefundState = "pending"  // the provider is working on it
	RefundUnfunded RefundState = "unfunded" // it waits until the seller's balance covers it
	RefundFailed   RefundState = "failed"   // the money is with the seller again
)

// Refund is money that goes back to the buyer.
type Refund struct {
	ID     string
	Amount int64
	State  RefundState
	Why    string // the provider's code for the failure
}

// Dispute is a buyer's complaint to the bank. The disputes that the seller has won are left out.
type Dispute struct {
	ID     string
	Amount int64
	IsLost bool
	Why    string // as the provider's code
}

// Hint says that a payment may have changed.
type Hint struct {
	Provider string // that sent the webhook; [Providers.ReadWebhook] sets it
	Purchase string // "" = see Reference
	// Reference is the payment's, for [Provider.PurchaseOf].
	Reference string
	// Mark is the new state of a refund or dispute, as in [Payment.Marks]; "" = the hint is about paying.
	Mark string
}

// About is what the provider keeps with a payment, so that a purchase can be found again by it. It names no person.
type About struct {
	Shop                  string // the shop that asked for the payment; other shops may use the same account
	Purchase, Event, Hold string
	Season                string // the holds of a season, as release 0.3.0 wrote them
	Extras                string // all further holds
	Lines                 string // how the holds make the lines of the purchase
	Gifts                 string // what gift cards have paid besides
	Entry                 string // of a ballot, whose offer the purchase is
}

// Order is what is to be paid.
type Order struct {
	About
	Title    string // that the buyer reads
	Currency string
	Amount   int64
	Return   string // the address that the buyer comes back to, paid or not
	Language string
	// SecondFactor asks the bank to make sure that it is the card's owner (3-D Secure).
	SecondFactor bool
	Payers       Payers
}

var (
	// ErrRefused says that the provider would refuse the same request again, as one for an amount that is too small.
	ErrRefused = errors.New("pay: the provider refuses this request for good")
	// ErrUnknown says that the provider has no such payment, as after a change of the account.
	ErrUnknown = errors.New("pay: the provider does not know this payment")
	// ErrBusy says that the provider has done nothing, since it gets more calls than it allows.
	ErrBusy = errors.New("pay: the provider gets too many calls")
	// ErrUndecided says that the provider failed in the middle of a write, and may still complete it later.
	ErrUndecided = errors.New("pay: the provider may or may not do what was asked")
	// ErrWebhook says that a webhook is not the provider's.
	ErrWebhook = errors.New("pay: the webhook has no valid signature")
	// ErrNoKeys says that the provider cannot be asked.
	ErrNoKeys = errors.New("its keys are not set")
)

// Reason returns an error's words for people: those of its method Reason, if the provider has given it one.
func Reason(err error) string {
	var worded interface{ Reason() string }
	if errors.As(err, &worded) {
		return worded.Reason()
	}
	return err.Error()
}

// Provider is a payment provider. Each write has an idempotency key: a retry with the same key has no further effect.
type Provider interface {
	// Name returns the name of its [Setup].
	Name() string
	// IsTest reports whether its keys move no real money. It makes no call.
	IsTest() bool
	Open(ctx context.Context, key string, o *Order) (*Payment, error)
	Read(ctx context.Context, id string) (*Payment, error)
	// Capture takes all or part of an authorised payment, and returns its new state.
	Capture(ctx context.Context, key string, p *Payment, amount int64) (*Payment, error)
	// Cancel gives up a payment that was not taken.
	Cancel(ctx context.Context, key string, p *Payment) error
	// Refund refunds a part of the captured amount, and returns the payment's new state.
	Refund(ctx context.Context, key string, p *Payment, amount int64) (*Payment, error)
	// List returns all payments that were begun since then.
	List(ctx context.Context, since time.Time) iter.Seq2[*Payment, error]
	// Changes returns a hint for each refund and dispute that began since then, however old its payment is.
	Changes(ctx context.Context, since time.Time) iter.Seq2[Hint, error]
	// Movements returns the changes of the balance since then, in any order. Since the zero time it returns all.
	Movements(ctx context.Context, since time.Time) iter.Seq2[Movement, error]
	// Balance returns what the provider holds for the seller in each currency, available or not yet.
	Balance(ctx context.Context) (map[string]int64, error)
	// MinPayment returns the smallest payment that the provider takes in a currency. It makes no call.
	MinPayment(currency string) int64
	// PurchaseOf returns the purchase that a hint's reference belongs to; "" = none.
	PurchaseOf(ctx context.Context, reference string) (string, error)
	// Stuck reports whether the provider would answer with this error for ever under the same key.
	Stuck(err error) bool
	// ReadWebhook verifies a webhook that came at a time, and returns what it is about.
	ReadWebhook(header http.Header, body []byte, now time.Time) (Hint, error)
	// Ping returns an error if the provider is silent or refuses the key. An idle shop calls it every few minutes, so it
	// should use up no allowance.
	Ping(ctx context.Context) error
	// Check tries the account's settings, and the calls of a purchase. It moves no money, and leaves no payment open.
	// The text says what was found, and the error what is missing.
	Check(ctx context.Context, shop Shop) (found string, err error)
}

// Shop describes the shop for which a provider is checked.
type Shop struct {
	URL string // as buyers reach it, without a slash at its end
	// Currencies are the currencies of its events, and may repeat. Without any, the account's own currency is tried.
	Currencies []string
}

// Webhook returns the address at which the shop takes webhooks.
func (s Shop) Webhook() string { return s.URL + "/webhooks/payment" }
