package stripe

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// Client takes money by Stripe's hosted page (Checkout), with cards, Apple Pay, Google Pay and whatever else is
// switched on in its dashboard. A payment is a Checkout session; once the buyer pays, there is a payment intent, too.
type Client struct {
	URL           string // "" = Stripe's own
	Secret        string // sk_…
	WebhookSecret string // whsec_…
	HTTP          *http.Client

	paces sync.Map // *pace, by method and kind of object
}

// The variables with Stripe's secrets.
const (
	KeyVariable     = "STRIPE_SECRET_KEY"
	WebhookVariable = "STRIPE_WEBHOOK_SECRET"
)

const providerName = "Stripe"

// URLFlag is the flag for [Client.URL].
const URLFlag = "stripe"

// Setup makes a client from a shop's settings.
var Setup = pay.Setup{
	Name: providerName,
	Secrets: []pay.Setting{
		{Name: KeyVariable, Help: "Stripe's secret key"},
		{Name: WebhookVariable, Help: "Stripe's secret for webhooks, which go to /webhooks/payment"},
	},
	Flags: []pay.Setting{{Name: URLFlag, Help: "URL of a provider that offers Stripe's API, in place of Stripe"}},
	New: func(values map[string]string, network *http.Client) pay.Provider {
		return &Client{
			URL: values[URLFlag], Secret: values[KeyVariable], WebhookSecret: values[WebhookVariable], HTTP: network,
		}
	},
}

// Name returns "Stripe".
func (*Client) Name() string { return providerName }

// IsTest reports whether the key is for a sandbox or for test mode (docs.stripe.com/keys).
func (s *Client) IsTest() bool {
	return strings.HasPrefix(s.Secret, "sk_test_") || strings.HasPrefix(s.Secret, "rk_test_")
}

const (
	stripeURL = "https://api.stripe.com"
	// stripeVersion is the API version that this client was written for; accounts have other defaults. It is the first
	// version in which Checkout can reserve on cards and still offer methods that cannot be reserved.
	stripeVersion = "2025-09-30.clover"
	// expand asks for whole payment intents in place of their ids.
	expand = "payment_intent.latest_charge.refunds"
)

// minPayments has the smallest payments that are not 50 minor units (docs.stripe.com/currencies).
var minPayments = map[string]int64{
	"AED": 200, "CZK": 1500, "DKK": 250, "GBP": 30, "HKD": 400, "HUF": 17500, "MXN": 1000, "MYR": 200, "NOK": 300,
	"PLN": 200, "RON": 200, "SEK": 300, "THB": 1000,
}

// MinPayment returns Stripe's minimum for an account that is paid out in the currency. A payment that Stripe converts
// must reach the minimum of the account's own currency, which may be more.
func (*Client) MinPayment(currency string) int64 { return cmp.Or(minPayments[currency], 50) }

// Open makes a Checkout session.
func (s *Client) Open(ctx context.Context, key string, o *pay.Order) (*pay.Payment, error) {
	form := url.Values{
		"expand[]": {expand}, "mode": {"payment"}, "success_url": {o.Return}, "cancel_url": {o.Return},
		"adaptive_pricing[enabled]":                     {"false"}, // or buyers abroad pay another sum in another currency
		"metadata[version]":                             {stripeVersion},
		"line_items[0][quantity]":                       {"1"},
		"line_items[0][price_data][currency]":           {strings.ToLower(o.Currency)},
		"line_items[0][price_data][unit_amount]":        {strconv.FormatInt(o.Amount*unitsOf(o.Currency), 10)},
		"line_items[0][price_data][product_data][name]": {o.Title},
		"locale": {localeOf(o.Language)},
	}
	// Some accounts have Managed Payments by default. Stripe would then be the seller, and refuses these parameters.
	form.Set("managed_payments[enabled]", "false")
	offerMethods(form, o.Payers)
	about := map[string]string{"shop": o.Shop, "purchase": o.Purchase, "event": o.Event, "hold": o.Hold}
	spread(about, "season", o.Season)
	spread(about, "extras", o.Extras)
	spread(about, "lines", o.Lines)
	spread(about, "gifts", o.Gifts)
	spread(about, "entry", o.Entry)
	for name, value := range about {
		if value == "" {
			continue
		}
		form.Set("metadata["+name+"]", value)
		form.Set("payment_intent_data[metadata]["+name+"]", value) // for webhooks about the intent
	}
	if o.SecondFactor { // "any" would let the bank go on without a question
		form.Set("payment_method_options[card][request_three_d_secure]", "challenge")
	}
	made := &session{}
	if err := s.call(ctx, http.MethodPost, "/v1/checkout/sessions", key, form, made); err != nil {
		return nil, err
	}
	if o.Payers == pay.KnownPayers && slices.ContainsFunc(made.Methods, mayHidePayer) {
		return s.openNarrower(ctx, key, form, made)
	}
	return s.payment(ctx, made)
}

// openNarrower replaces a new session that offers a method which is not known to name its payer, as one that Stripe has
// added since [stripeVersion]. That version may not take such a name in the list of excluded methods, and it refuses a
// list of wanted methods with one that does not fit the payment. So the first session has to tell which methods fit.
func (s *Client) openNarrower(ctx context.Context, key string, form url.Values, wide *session) (*pay.Payment, error) {
	// Nobody has the address of that page, so it does no harm if it stays open until it expires.
	_ = s.Cancel(ctx, key+"/expire", &pay.Payment{ID: wide.ID, State: pay.Open})

	offerOnlyIdentifying(form, wide.Methods)
	made := &session{}
	if err := s.call(ctx, http.MethodPost, "/v1/checkout/sessions", key+"/narrow", form, made); err != nil {
		return nil, err
	}
	return s.payment(ctx, made)
}

// maxMetadata is how long a value of metadata may be.
const maxMetadata = 500

// spread writes the words of a long text as several values: extras, extras1, extras2 and so on.
func spread(metadata map[string]string, name, text string) {
	key := name
	for i := 1; text != ""; i++ {
		end := len(text)
		if end > maxMetadata {
			end = strings.LastIndexByte(text[:maxMetadata+1], ' ')
		}
		metadata[key], text = text[:end], strings.TrimSpace(text[end:])
		key = name + strconv.Itoa(i)
	}
}

// join reads a text that spread wrote.
func join(metadata map[string]string, name string) string {
	var parts []string
	for key := name; metadata[key] != ""; key = name + strconv.Itoa(len(parts)) {
		parts = append(parts, metadata[key])
	}
	return strings.Join(parts, " ")
}

// Read reads a session and what was paid by it.
func (s *Client) Read(ctx context.Context, id string) (*pay.Payment, error) {
	read := &session{}
	path := "/v1/checkout/sessions/" + url.PathEscape(id) + "?expand[]=" + expand
	if err := s.call(ctx, http.MethodGet, path, "", nil, read); err != nil {
		return nil, err
	}
	return s.payment(ctx, read)
}

// Capture captures the payment intent.
func (s *Client) Capture(ctx context.Context, key string, p *pay.Payment, amount int64) (*pay.Payment, error) {
	units := strconv.FormatInt(amount*unitsOf(p.Currency), 10)
	form := url.Values{"amount_to_capture": {units}}
	taken, now := &intent{}, *p
	if err := s.call(ctx, http.MethodPost, "/v1/payment_intents/"+p.Reference+"/capture", key, form, taken); err != nil {
		return nil, err
	}
	now.State, now.Captured = taken.state(pay.Arriving), taken.Received/unitsOf(p.Currency)
	return &now, nil
}

// Cancel ends a session that the buyer could still pay, or gives up what is reserved.
func (s *Client) Cancel(ctx context.Context, key string, p *pay.Payment) error {
	path := "/v1/payment_intents/" + p.Reference + "/cancel"
	if p.State == pay.Open {
		path = "/v1/checkout/sessions/" + p.ID + "/expire"
	}
	return s.call(ctx, http.MethodPost, path, key, nil, new(json.RawMessage))
}

// Refund makes a refund. Its metadata leads webhooks to the purchase.
func (s *Client) Refund(ctx context.Context, key string, p *pay.Payment, amount int64) (*pay.Payment, error) {
	form := url.Values{
		"payment_intent": {p.Reference}, "amount": {strconv.FormatInt(amount*unitsOf(p.Currency), 10)},
		"metadata[purchase]": {p.Purchase},
	}
	made, now := &refund{}, *p
	if err := s.call(ctx, http.MethodPost, "/v1/refunds", key, form, made); err != nil {
		return nil, err
	}
	addRefund(&now, made)
	return &now, nil
}

// List lists sessions, the newest first.
func (s *Client) List(ctx context.Context, since time.Time) iter.Seq2[*pay.Payment, error] {
	return func(yield func(*pay.Payment, error) bool) {
		for listed, err := range list[session](ctx, s, "checkout/sessions", createdSince(since, expand)) {
			var p *pay.Payment
			if err == nil {
				p, err = s.payment(ctx, &listed)
			}
			if !yield(p, err) || err != nil {
				return
			}
		}
	}
}

func createdSince(since time.Time, expand string) string {
	return fmt.Sprintf("&created[gte]=%d&expand[]=data.%s", max(0, since.Unix()), expand)
}

// Changes lists refunds, and then disputes.
func (s *Client) Changes(ctx context.Context, since time.Time) iter.Seq2[pay.Hint, error] {
	type change struct {
		standing
		Intent intent `json:"payment_intent"`
	}
	return func(yield func(pay.Hint, error) bool) {
		for _, kind := range []string{"refunds", "disputes"} {
			for c, err := range list[change](ctx, s, kind, createdSince(since, "payment_intent")) {
				if !yield(pay.Hint{Purchase: c.Intent.Metadata["purchase"], Mark: c.mark()}, err) || err != nil {
					return
				}
			}
		}
	}
}

// PurchaseOf reads the metadata of a payment intent.
func (s *Client) PurchaseOf(ctx context.Context, reference string) (string, error) {
	read := &intent{}
	err := s.call(ctx, http.MethodGet, "/v1/payment_intents/"+url.PathEscape(reference), "", nil, read)
	return read.Metadata["purchase"], err
}
