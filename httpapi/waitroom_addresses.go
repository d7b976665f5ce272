package httpapi

import (
	"fmt"
	"net/http"
	"net/netip"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// A visitor who joins a waiting room gets a number in its queue. A room can limit how many numbers one network address
// gets (max_per_address). This file finds the address of a join, and lists those with the most numbers for the
// operator. The log sees only hashes of addresses.

// visitorsAddress returns the address by which a room counts a join, or "" if it is unknown. It counts as unknown
// behind a proxy that hides the clients' addresses, since all visitors would then share the proxy's address.
func (a *api) visitorsAddress(r *request) string {
	address := addressOf(r.Context)
	if a.behindUnnamedProxy(r.Context) {
		return ""
	}
	// Providers often give one home a whole /56, which is 256 networks of size /64. So a /56 counts as one address.
	if address.Is6() {
		address = netip.PrefixFrom(address, 56).Masked().Addr()
	}
	return addressText(address)
}

// originOfJoin returns what the room needs for its limit: a hash of the address, and a hash of the buyer and the
// idempotency key, by which it recognizes a retry. It returns the zero value if the room has no limit.
//
// An invitation for one buyer counts as an address of its own, so that strangers in the same network cannot keep that
// buyer out.
func (a *api) originOfJoin(
	r *request, view *actors.RoomView, j *join, key string, invitation *pass.Token,
) waitroom.Origin {
	if view.Config().MaxPerAddress == 0 {
		return waitroom.Origin{}
	}

	address := a.visitorsAddress(r)
	if invitation.Buyer != 0 {
		address = fmt.Sprint("buyer ", invitation.Buyer)
	}
	request := fmt.Sprintf("request %d %s", j.buyer, key)
	return waitroom.Origin{Address: view.HashOrigin(address), Request: view.HashOrigin(request)}
}

// maxRoomAddresses is how many addresses getRoomAddresses lists.
const maxRoomAddresses = 20

// getRoomAddresses handles GET /v1/events/{event}/room/addresses.
func (a *api) getRoomAddresses(r *request) {
	r.noQuery()
	at := r.roomName()
	view := a.roomOf(r, at)
	if view == nil {
		return
	}

	// holders are the addresses with several numbers, the one with most first. The room calls such numbers "lots".
	holders, all, unknown := view.Holders()
	r.answer(http.StatusOK, func(w *writer) {
		w.BeginObject()
		at.encode(w)
		w.Integer("max_per_address", int64(view.Config().MaxPerAddress))
		w.Integer("numbers", int64(all))
		w.Integer("without_address", int64(unknown))

		w.BeginArray("addresses")
		for _, h := range holders[:min(len(holders), maxRoomAddresses)] {
			w.BeginObject()
			w.Text("hash", fmt.Sprintf("%016x", h.Address))
			w.Integer("numbers", int64(h.Lots))
			w.EndObject()
		}
		w.EndArray()
		w.EndObject()
	})
}
