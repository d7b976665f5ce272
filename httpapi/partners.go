package httpapi

import (
	"net/url"
	"strings"

	"github.com/parterre/parterre/actors/seatmap"
)

// A partner is an outside seller, such as an agency, with a key and an account of its own. It reaches only its own
// holds and orders. For commands, the function check puts the account into the command, and the event's actor enforces
// it. Lists and feeds are read outside the log, so this file confines them.

// listedAccount returns the account whose holds or orders a list shows, or "" for all. A partner always gets its own.
func (r *request) listedAccount(values url.Values) string {
	named := values.Get("account")
	// An account's name follows the same rules as an event's key.
	if reason := eventKeyReason(named); named != "" && reason != "" {
		r.refuse(invalid("account", reason))
	}

	own := r.who.partner
	if own == "" {
		return named
	}
	if named != "" && named != own {
		r.refuse(&problem{code: codeNotAllowed, detail: "A partner's key lists only its own account, " + own + "."})
	}
	return own
}

// refusePartnerInShop refuses to tell a shop the roles of a partner's key. Shops up to 0.4.0 do not know partners: they
// would sign the partner in as staff, and show it all orders from their own database.
func (r *request) refusePartnerInShop() {
	if r.who.partner != "" && strings.HasPrefix(r.Request.UserAgent(), "parterre-shop/") {
		r.refuse(&problem{code: codeNotAllowed, detail: "A partner's key cannot be used in a shop, which shows all orders."})
	}
}

// reachesUsedTickets reports whether a request could lower a partner's bill for a ticket that was already used at the
// entrance. The bill is the sum of the partner's orders. A change of seat or ticket type lowers it at once, and a
// check-out makes the ticket cancellable again.
func reachesUsedTickets(r *seatmap.Request) bool {
	return r.Op == seatmap.OpCheckOut || r.Effects().Has(seatmap.Reprices)
}

// shows reports whether the reader may see a change of an event. A partner sees the changes of its own account, and
// those of the event itself.
func (reader *changeReader) shows(event string, c *seatmap.Change) bool {
	if !reader.allowsEvent(event) {
		return false
	}
	return reader.partner == "" || c.Account == reader.partner || strings.HasPrefix(typeOfChange(c), "event.")
}

// buyerName returns the name under which limits count the buyer of a token: "account/buyer". So buyers of the same name
// at two partners are kept apart. The name is unambiguous, since no account has a slash.
func (who *identity) buyerName() string { return who.partner + "/" + string(who.buyer.Buyer) }

// encodeAccount writes the account of a partner's hold or order.
func encodeAccount(w *writer, account string) {
	if account != "" {
		w.Text("account", account)
	}
}
