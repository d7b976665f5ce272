package httpapi

import (
	"fmt"
	"strings"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
)

// This file has the part of check (check.go) that is about people. A request with an API key must keep personal data
// out of the log. A request with a buyer token must stay within what that one buyer may do.

// checkPeople checks the names in a request. With a buyer token, it fills in the token's buyer and refuses any other.
func (a *api) checkPeople(who *identity, route string, r *seatmap.Request) *problem {
	if who.buyer == nil {
		return a.checkNames(who, route, r)
	}

	// A new hold has no metadata to erase, so "metadata": null counts as left out. With an API key the null must stay,
	// since earlier releases have made it part of the command's fingerprint, the hash by which a retry is recognised.
	if r.Op == seatmap.OpHold {
		dropNullMetadata(r)
	}
	if r.SetsMetadata() {
		return a.deny(who, route, notAllowed("role", "Only the shop's server can set metadata."), inEveryMode)
	}

	buyer := string(who.buyer.Buyer)
	if r.Buyer != "" && r.Buyer != buyer {
		return a.deny(who, route, notAllowed("buyer", "The token is for another buyer."), inEveryMode)
	}
	r.Buyer = buyer
	r.Limit = int32(who.buyer.Places) // the token may lower the event's limit of places for this buyer

	return a.checkExtension(string(who.buyer.Event), r)
}

// checkNames refuses a buyer, a reference or metadata that looks like a person's name or address, unless the key allows
// that. Buyer and reference stay in the log for good.
func (a *api) checkNames(who *identity, route string, r *seatmap.Request) *problem {
	if who.key == nil || who.key.PersonalIDs || who.unrestricted || who.mode == access.Off {
		return nil
	}

	var field string
	switch {
	case strings.ContainsAny(r.Buyer, "@ "):
		field = "buyer"
	case strings.Contains(r.Reference, "@"):
		field = "reference"
	default:
		field = personalMetadata(r)
	}
	if field == "" {
		return nil
	}

	const reason = "looks like a person's name or address: send a pseudonym, or have the key made with personal_ids"
	d := &denial{code: codeInvalid, reason: "personal_data", field: field, detail: reason}
	onlyWarns := who.mode == access.Warn
	return a.deny(who, route, d, onlyWarns)
}

// checkExtension refuses a buyer's extension beyond the event's time for holds. Shops may ask for more, because they
// wait for payments.
func (a *api) checkExtension(event string, r *seatmap.Request) *problem {
	if r.Op != seatmap.OpExtend {
		return nil
	}

	e, p := a.findEvent(event)
	if p != nil {
		return p
	}

	if limit := e.Latest().Config().HoldTTLSeconds; r.TTLSeconds > limit {
		reason := fmt.Sprintf("a buyer can ask for at most %d, as the event's hold_ttl_seconds says", limit)
		return invalid("ttl_seconds", reason)
	}
	return nil
}
