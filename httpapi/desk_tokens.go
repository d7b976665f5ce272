package httpapi

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/cluster/access"
)

// The desk is the web page on which an organiser watches a sale. This file issues and describes desk tokens, which are
// the signed part of a link to that page. A token is for one event or group. It only watches, unless it also "steers":
// then it may use the page's controls, for example to pause the sale.

const (
	deskTokensRoute = "/v1/desk-tokens"

	deskTokenSeconds    = 12 * 3600 // the default lifetime
	maxDeskTokenSeconds = 24 * 3600
	// maxPersonsDeskSeconds is short, because the token of a person has no key that an operator could revoke.
	maxPersonsDeskSeconds = 2 * 3600

	// wholeGroup follows a group's name where it stands for all events of the group.
	wholeGroup = ":*"
)

// postDeskToken handles POST /v1/desk-tokens. The token is not stored. But the request is written to the audit log,
// since the token gives some of the caller's rights to others.
func (a *api) postDeskToken(r *request) {
	r.audited = true
	r.Set(requestKey, r) // the access log finds the request there

	var token access.DeskToken
	seconds := int64(deskTokenSeconds)
	r.decode(func(d *decoder) {
		d.Record(map[string]func(){
			"events":  func() { token.Events = d.eventOrGroup() },
			"steer":   func() { token.Steers = d.Boolean() },
			"seconds": func() { seconds = d.Number(1, maxDeskTokenSeconds) },
		}, "events")
	})
	if r.problem != nil {
		return
	}

	r.refuse(a.checkDeskMaker(&r.who, &token))
	if a.node.FeatureLevel().Level < feature.Desk { // older nodes cannot read the token
		r.refuse(&problem{code: codeUpgradePending})
	}

	// After a refusal above, sign and answer do nothing.
	r.who.bindDeskToken(&token, a.millis(), seconds)
	text := a.sign(r, func(table *access.Table) (string, error) { return table.SignDesk(token, a.millis()) })

	r.answer(http.StatusCreated, func(w *writer) {
		w.BeginObject()
		w.Text("token", text)
		if len(a.publicURLs) > 0 {
			w.Text("link", a.publicURLs[0]+"/desk/"+token.Events+"#"+text)
		}
		encodeDeskRights(w, &token, r.who.name())
		w.EndObject()
	})
}

// eventOrGroup reads an event's key, or a group's name with wholeGroup.
func (d *decoder) eventOrGroup() string {
	text := d.Line(command.MaxEventKeyBytes, notEmpty)
	reason := eventKeyReason(text)
	if group, isGroup := strings.CutSuffix(text, wholeGroup); isGroup {
		reason = nameReason(group, command.MaxEventKeyBytes)
	}
	if text != "" && reason != "" {
		d.Reject("must be the key of one event, such as tour:zurich, or a whole group, such as tour:*")
	}
	return text
}

// checkDeskMaker refuses to make a token with rights that the caller's API key lacks. It refuses even if the access
// mode would only warn, since such a token would never work.
func (a *api) checkDeskMaker(who *identity, token *access.DeskToken) *problem {
	if who.key == nil { // the route has needed no key
		return nil
	}
	needed := need{role: ops.Reader, event: token.Events}
	if token.Steers {
		needed.role = ops.Planner
	}
	if denied := who.denialFor(&needed); denied != nil {
		return a.deny(who, deskTokensRoute, denied, inEveryMode)
	}
	return nil
}

// bindDeskToken names the caller in a new token, and gives it as much of the wanted lifetime as the caller may give.
func (who *identity) bindDeskToken(token *access.DeskToken, nowMillis, seconds int64) {
	if who.key != nil && who.key.ID != "" { // an API key; a person who has signed in has no ID
		token.KeyID = who.key.ID
	} else if who.name() != "" {
		token.Person = who.name()
		seconds = min(seconds, maxPersonsDeskSeconds)
	}
	token.ExpiresMillis = who.expiryOfToken(nowMillis + seconds*1000)
}

// getDeskToken handles GET /v1/desk-tokens/me, which returns the present rights of the request's desk token.
func (a *api) getDeskToken(r *request) {
	r.noQuery()
	if r.who.desk == nil {
		const advice = "Send a desk token as Authorization: Bearer. Get one with: parterre event desk EVENT"
		denied := cmp.Or(r.who.rejection, keyRequired)
		r.refuse(&problem{code: denied.code, detail: advice})
	}
	r.answer(http.StatusOK, func(w *writer) {
		w.BeginObject()
		encodeDeskRights(w, r.who.desk, r.who.name())
		w.EndObject()
	})
}

func encodeDeskRights(w *writer, token *access.DeskToken, maker string) {
	w.Text("events", token.Events)
	w.Boolean("steer", token.Steers)
	w.Text("name", maker)
	w.Moment("expires_at", token.ExpiresMillis)
}
