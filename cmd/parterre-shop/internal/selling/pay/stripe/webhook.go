package stripe

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// webhookAge is the maximum age of a webhook. It prevents replays.
const webhookAge = 5 * time.Minute

// WebhookEvents are the events that Stripe has to send to the shop.
var WebhookEvents = []string{
	"checkout.session.completed", "checkout.session.async_payment_succeeded", "checkout.session.async_payment_failed",
	"payment_intent.canceled", "refund.created", "refund.updated", "refund.failed",
	"charge.dispute.created", "charge.dispute.closed",
}

// ReadWebhook checks a webhook's signature, and returns what it is about. The header Stripe-Signature has it,
// as in "t=1798056000,v1=5257a8…".
func (s *Client) ReadWebhook(header http.Header, body []byte, now time.Time) (pay.Hint, error) {
	var at string
	var signatures []string
	for part := range strings.SplitSeq(header.Get("Stripe-Signature"), ",") {
		switch name, value, _ := strings.Cut(part, "="); name {
		case "t":
			at = value
		case "v1": // two while the secret is being changed
			signatures = append(signatures, value)
		}
	}
	seconds, err := strconv.ParseInt(at, 10, 64)
	if err != nil || s.WebhookSecret == "" || now.Sub(time.Unix(seconds, 0)).Abs() > webhookAge {
		return pay.Hint{}, pay.ErrWebhook
	}
	want := SignWebhook(s.WebhookSecret, at, body)
	for _, signature := range signatures {
		if hmac.Equal([]byte(signature), []byte(want)) {
			return hintOf(body)
		}
	}
	return pay.Hint{}, pay.ErrWebhook
}

// SignWebhook returns the signature of a webhook that is sent at a time in seconds.
func SignWebhook(secret, at string, body []byte) string {
	h := hmac.New(sha256.New, []byte(secret))
	h.Write([]byte(at + "."))
	h.Write(body)
	return hex.EncodeToString(h.Sum(nil))
}

// hintOf reads an event. Disputes, and refunds that staff made in the dashboard, name only their payment intent.
func hintOf(body []byte) (pay.Hint, error) {
	var event struct {
		Data struct {
			Object struct {
				standing
				Object   string
				Metadata struct{ Purchase string }
				Intent   string `json:"payment_intent"`
			}
		}
	}
	err := json.Unmarshal(body, &event)
	about := &event.Data.Object
	hint := pay.Hint{Purchase: about.Metadata.Purchase}
	if about.Object == "refund" || about.Object == "dispute" {
		hint.Reference, hint.Mark = about.Intent, about.mark()
	}
	return hint, err
}
