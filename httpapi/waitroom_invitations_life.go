package httpapi

import (
	"cmp"

	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// This file computes an invitation's life, the time for which it is valid. The life normally counts from the signing.
// But an invitation is "early" if it is made before the room begins to call visitors in, which needs both the room and
// the sale to be open. Its life then counts from that beginning.
//
// For example, an invitation with a life of one hour is signed at 8:00 for a room that opens at 10:00. Its token gets:
//
//	Number       3,600   the life; it is 0 in an invitation that is not early
//	LifeSeconds  10,800  the planned wait plus the life, for nodes of release 1.0.0, which count from the signing
//
// It is planned to expire at 11:00. If the opening is postponed to 12:00, it lasts until 13:00, since the end is worked
// out anew at each join.

// setInvitationLife writes a life into a new invitation. It returns the expiry, if room and sale open as planned.
func setInvitationLife(token *pass.Token, room *waitroom.Figures, lifeSeconds uint32) (expiresMillis int64) {
	isEarly := token.IssuedMillis < room.Config.OpensMillis || !hasBegunCalling(room)
	if !isEarly {
		token.LifeSeconds = lifeSeconds
		return token.ExpiresMillis()
	}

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

// hasInvitationExpired reports whether an invitation's life is over, given the room as it is now.
func hasInvitationExpired(token *pass.Token, room *waitroom.Figures, nowMillis int64) bool {
	lifeSeconds, isEarly := earlyLifeOf(token, room)
	if !isEarly {
		return nowMillis >= token.ExpiresMillis()
	}

	// The life counts from the room's first call. Until then, it counts from when the room began to be ready to call
	// (CallingMillis), which may still move. While neither is set, the life has not begun.
	beganMillis := cmp.Or(room.BeganMillis, room.CallingMillis)
	startMillis := max(token.IssuedMillis, room.Config.OpensMillis, beganMillis)

	return beganMillis > 0 && nowMillis >= startMillis+lifeSeconds*1000
}

// earlyLifeOf reports whether a signed invitation is early, and if so returns its life.
func earlyLifeOf(token *pass.Token, room *waitroom.Figures) (seconds int64, isEarly bool) {
	if stored := int64(token.Number); stored != 0 {
		return stored, true
	}
	if token.IssuedMillis < room.Config.OpensMillis { // release 1.0.0 has stored no life in Number
		return int64(token.LifeSeconds), true
	}
	return 0, false
}
