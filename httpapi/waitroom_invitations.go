package httpapi

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// An invitation is a signed text that lets its bearer join a certain lane (queue) of a waiting room. This file issues
// and checks invitations. Most of it is about their life, the time for which they are valid.
//
// The life normally counts from the signing. But an invitation is "early" if it is made before the room begins to call
// visitors in, which needs both the room and the sale to be open. Its life then counts from that beginning. The opening
// may be postponed, so the end is worked out anew at each join. A room keeps a replaced signing key for
// token_life_seconds after it last began to call visitors, so no life may be longer than that.
//
// An early invitation stores its life in Token.Number, which is 0 in other invitations. Its LifeSeconds are the life
// plus the planned wait until the opening, since nodes of release 1.0.0 always count LifeSeconds from the signing.

// invitationSeconds is an invitation's default life, unless the room's tokens have a shorter one.
const invitationSeconds = 7 * 24 * 3600

// postInvitation handles POST /v1/events/{event}/room/invitations. It changes nothing: an invitation is a signature.
func (a *api) postInvitation(r *request) {
	at := r.roomName()
	var lane, buyer string
	var anyBuyer bool
	var life uint32 // seconds; 0 = the default
	r.decode(func(d *decoder) {
		d.Record(map[string]func(){
			"lane":         func() { lane = d.Line(waitroom.MaxLaneKey, notEmpty) },
			"buyer":        func() { buyer = d.Words(maxRoomBuyerChars, emptyOK) },
			"any_buyer":    func() { anyBuyer = d.Boolean() },
			"life_seconds": func() { life = uint32(d.Number(1, pass.MaxLifeSeconds)) },
		}, "lane")
	})
	if anyBuyer && a.node.FeatureLevel().Level < feature.AnyBuyer { // older nodes cannot read the token
		r.refuse(&problem{code: codeUpgradePending})
	}

	view := a.roomAllowingLife(r, at, life)
	if view == nil {
		return
	}

	room := view.Figures()
	token := pass.Token{
		Kind: pass.KindInvitation, Buyer: pass.BuyerHash(at.event, buyer), AnyBuyer: anyBuyer, IssuedMillis: a.millis(),
	}
	life = cmp.Or(life, min(invitationSeconds, room.Config.TokenLifeSeconds))
	expiresMillis := setInvitationLife(&token, room, life)

	var ok bool
	token.Lane, ok = laneNamed(room, lane)
	isOpenToAll := token.Lane == waitroom.PublicLane && room.Config.Join != waitroom.JoinInvitation
	if !ok || isOpenToAll {
		r.refuse(invalid("lane", "is not a lane of this room that takes invitations"))
	}

	// After a refusal the handler goes on. That is harmless: r.refuse ignores nil and keeps the first problem, and
	// r.answer then sends no invitation.
	text, p := a.signToken(token, at.event, view)
	r.refuse(p)
	r.answer(http.StatusCreated, func(w *writer) {
		w.BeginObject()
		at.encode(w)
		w.Text("lane", lane)
		encodeRound(w, view)
		w.Text("invitation", text)
		w.Moment("expires_at", expiresMillis)
		w.EndObject()
	})
}

// roomAllowingLife returns this node's view of a room. It refuses the request and returns nil if there is no such room,
// or if the room allows no invitation with so long a life.
func (a *api) roomAllowingLife(r *request, at roomName, lifeSeconds uint32) *actors.RoomView {
	view := a.roomOf(r, at)
	if view == nil || lifeSeconds <= view.Config().TokenLifeSeconds {
		return view
	}

	// The setting may have been raised a moment ago, at another node.
	view, p := a.waitForRoom(r.Request.Context(), at)
	if p != nil {
		r.refuse(p)
		return nil
	}

	if maxSeconds := view.Config().TokenLifeSeconds; lifeSeconds > maxSeconds {
		const reason = "must be at most %d, the room's token_life_seconds: raise that setting, or ask for less"
		r.refuse(invalid("life_seconds", fmt.Sprintf(reason, maxSeconds)))
		return nil
	}

	return view
}

// setInvitationLife writes a life into a new invitation. It returns the expiry, if room and sale open as planned.
func setInvitationLife(token *pass.Token, room *waitroom.Figures, lifeSeconds uint32) (expiresMillis int64) {
	token.LifeSeconds = lifeSeconds

	if room.Config.OpensMillis <= token.IssuedMillis && hasBegunCalling(room) {
		return token.ExpiresMillis()
	}

	// This is an early invitation: see the top of this file.
	startMillis := max(token.IssuedMillis, room.Config.OpensMillis)
	if room.Stock.Off { // the event's sale is closed; it opens at TurnsMillis, which is 0 if that is unknown
		startMillis = max(startMillis, room.Stock.TurnsMillis)
	}

	waitSeconds := (startMillis - token.IssuedMillis + 999) / 1000 // rounded up
	token.Number = uint64(lifeSeconds)
	token.LifeSeconds = uint32(min(waitSeconds+int64(lifeSeconds), pass.MaxLifeSeconds))

	return startMillis + int64(lifeSeconds)*1000
}

// hasBegunCalling reports whether a room calls visitors now, or has called one.
func hasBegunCalling(room *waitroom.Figures) bool {
	return room.CallingMillis > 0 || room.BeganMillis > 0
}

// checkInvitation verifies an invitation, and that its life is not over.
func (a *api) checkInvitation(text, event string, room *actors.RoomView) (pass.Token, *problem) {
	nowMillis := a.millis()
	token, p := a.checkSigned(text, pass.KindInvitation, event, room, nowMillis)
	// The signed expiry assumed the planned opening, which may have moved. So check all else as of the time of signing,
	// and leave the expiry to hasInvitationExpired.
	if p != nil && p.code == codeInvitationExpired && token.IssuedMillis <= nowMillis {
		token, p = a.checkSigned(text, pass.KindInvitation, event, room, token.IssuedMillis)
	}
	if p != nil {
		return token, p
	}

	if hasInvitationExpired(&token, room.Figures(), nowMillis) {
		return token, &problem{code: codeInvitationExpired}
	}

	return token, nil
}

// hasInvitationExpired reports whether an invitation's life is over, given the room as it is now.
func hasInvitationExpired(token *pass.Token, room *waitroom.Figures, nowMillis int64) bool {
	lifeSeconds := int64(token.Number)
	if lifeSeconds == 0 {
		if room.Config.OpensMillis <= token.IssuedMillis { // it is not early
			return nowMillis >= token.ExpiresMillis()
		}
		lifeSeconds = int64(token.LifeSeconds) // an early invitation of release 1.0.0
	}

	// The life counts from the room's first call. Until then, it counts from when the room began to be ready to call
	// (CallingMillis), which may still move. While neither is set, the life has not begun.
	beganMillis := cmp.Or(room.BeganMillis, room.CallingMillis)
	startMillis := max(token.IssuedMillis, room.Config.OpensMillis, beganMillis)

	return beganMillis > 0 && nowMillis >= startMillis+lifeSeconds*1000
}
