package fakestripe

import (
	"encoding/json"
	"slices"
)

// listed is an object as the API lists it.
type listed struct {
	ID, Status      string
	Amount, Created int64
	Metadata        map[string]string
}

func (l *listed) object() object { return object{l.ID, l.Status, l.Amount, l.Created, l.Metadata} }

type listedSession struct {
	listed
	Currency string
	Intent   struct {
		listed
		Charge struct {
			Refunds struct{ Data []listed }
		} `json:"latest_charge"`
	} `json:"payment_intent"`
}

// Load takes over another provider's payments, so that a stored shop can refund them. It reads a list of sessions with
// data.payment_intent.latest_charge.refunds expanded. Each must have expired, or have been paid by card and
// captured in full.
func (p *Provider) Load(sessions []byte) error {
	var list struct{ Data []listedSession }
	if err := json.Unmarshal(sessions, &list); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, paid := range slices.Backward(list.Data) {
		if paid.Status == "expired" {
			continue
		}

		i := &intent{object: paid.Intent.object(), currency: paid.Currency, way: Good, received: paid.Intent.Amount}
		for _, r := range slices.Backward(paid.Intent.Charge.Refunds.Data) {
			i.refunds = append(i.refunds, &refund{object: r.object(), intent: i})
		}
		s := &session{object: paid.object(), currency: paid.Currency, intent: i}
		s.amount = i.amount
		p.sessions[s.id], p.intents[i.id] = s, i
		p.newest = append(p.newest, s)
		p.refunds = append(p.refunds, i.refunds...)
		p.balance += i.received - i.refunded(false)
	}
	return nil
}
