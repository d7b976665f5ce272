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
// and checks invitations. Their life, the time for which they are valid, is computed in waitroom_invitations_life.go.

// invitationSeconds is an invitation's default life, unless the room's tokens have a shorter one.
const invitationSeconds = 7 * 24 * 3600

// invitationBody is the body of a request for an invitation.
type invitationBody struct {
	lane, buyer string
	anyBuyer    bool
	lifeSeconds uint32 // 0 = the default
}

// postInvitation handles POST /v1/events/{event}/room/invitations. It changes nothing: an invitation is a signature.
func (a *api) postInvitation(r *request) {
	at := r.roomName()
	var wanted invitationBody
	r.decode(func(d *decoder) { d.readInvitation(&wanted) })
	if wanted.anyBuyer && a.node.FeatureLevel().Level < feature.AnyBuyer { // older nodes cannot read the token
		r.refuse(&problem{code: codeUpgradePending})
	}

	view := a.roomAllowingLife(r, at, wanted.lifeSeconds)
	if view == nil {
		return
	}
	room := view.Figures()

	token := pass.Token{
		Kind: pass.KindInvitation, Lane: r.invitedLane(room, wanted.lane),
		Buyer: pass.BuyerHash(at.event, wanted.buyer), AnyBuyer: wanted.anyBuyer, IssuedMillis: a.millis(),
	}
	lifeSeconds := cmp.Or(wanted.lifeSeconds, min(invitationSeconds, room.Config.TokenLifeSeconds))
	expiresMillis := setInvitationLife(&token, room, lifeSeconds)

	text, p := a.signToken(token, at.event, view)
	r.refuse(p) // does nothing if p is nil; after any refusal, answer sends no invitation
	r.answer(http.StatusCreated, func(w *writer) {
		w.BeginObject()
		at.encode(w)
		w.Text("lane", wanted.lane)
		encodeRound(w, view)
		w.Text("invitation", text)
		w.Moment("expires_at", expiresMillis)
		w.EndObject()
	})
}

func (d *decoder) readInvitation(wanted *invitationBody) {
	d.Record(map[string]func(){
		"lane":         func() { wanted.lane = d.Line(waitroom.MaxLaneKey, notEmpty) },
		"buyer":        func() { wanted.buyer = d.Words(maxRoomBuyerChars, emptyOK) },
		"any_buyer":    func() { wanted.anyBuyer = d.Boolean() },
		"life_seconds": func() { wanted.lifeSeconds = uint32(d.Number(1, pass.MaxLifeSeconds)) },
	}, "lane" /* required */)
}

// invitedLane returns the lane with that name. It refuses the request unless the lane exists and needs invitations.
func (r *request) invitedLane(room *waitroom.Figures, name string) uint8 {
	lane, exists := laneNamed(room, name)
	isOpenToAll := lane == waitroom.PublicLane && room.Config.Join != waitroom.JoinInvitation
	if !exists || isOpenToAll {
		r.refuse(invalid("lane", "is not a lane of this room that takes invitations"))
	}
	return lane
}

// roomAllowingLife returns this node's view of a room. It refuses the request and returns nil if there is no such room,
// or if the life is longer than token_life_seconds. A room keeps a replaced signing key only for that long after it
// last began to call visitors.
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
