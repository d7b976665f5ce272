package waitroom

import (
	"slices"

	"github.com/parterre/parterre/actors/waitroom/pass"
)

func (r *Room) setPaused(paused bool) {
	if r.paused != paused {
		r.paused = paused
		r.revision++
	}
}

func (r *Room) close() {
	if !r.closed {
		r.closed = true
		r.revision++
	}
}

func (r *Room) setRate(q *Request, a *Answer) {
	if q.PerMinute > MaxPerMinute {
		a.Code, a.Field, a.Reason = CodeInvalid, "admit_per_minute", "want at most 60000000"
		return
	}
	if r.config.AdmitPerMinute != q.PerMinute {
		r.config.AdmitPerMinute = q.PerMinute
		r.changed()
	}
}

// setPressure stores the leader's measurement; 0 means no measurement.
func (r *Room) setPressure(pressure uint32) {
	if pressure == 0 {
		return
	}
	pressure = min(max(pressure, minPressure), fullPressure)
	if pressure != r.pace.pressure {
		r.pace.pressure = pressure
		r.revision++
	}
}

// rememberedAdmits is how many keys of OpAdmit are remembered; the oldest are forgotten.
const rememberedAdmits = 64

// admit calls q.Count visitors at once, regardless of rate and stock. Calls that exceed the free places are dropped,
// not deferred.
func (r *Room) admit(q *Request, a *Answer) {
	switch {
	case q.Count < 1 || q.Count > MaxAdmit:
		a.Code, a.Field, a.Reason = CodeInvalid, "count", "want 1 to 1000000"
		return
	case r.isClosed():
		a.Code = CodeClosed
		return
	case !r.opened || r.config.Mode == ModeOpen:
		a.Code = CodeNotOpen
		return
	}
	if q.Key != ([16]byte{}) {
		if slices.Contains(r.admits, q.Key) {
			return
		}
		r.admits = append(r.admits[len(r.admits)/rememberedAdmits:len(r.admits):len(r.admits)], q.Key)
		r.changed()
	}
	if r.presenceChecks {
		for i := range r.lanes[:r.laneCount()] {
			r.ask(uint8(i), uint64(q.Count), r.answerPeriod())
		}
	}
	free := r.config.MaxInside - min(r.config.MaxInside, r.inside+r.called)
	r.call(min(q.Count, free))
}

// signedLate is how long a key may still sign after its successor was made: until every node knows it.
const signedLate = 60_000

// rotate adds a signing key, and removes the oldest keys once all their tokens have expired. If the key is already the
// newest key, it is not added again.
func (r *Room) rotate(q *Request, a *Answer) {
	newest := len(r.ring) - 1
	if r.ring[newest].Secret == q.Secret {
		return
	}
	ring := slices.Clone(r.ring)
	ring[newest].RetiredMillis = max(r.nowMillis, 1)
	for len(ring) > 1 && r.signsUntil(&ring[0]) <= r.nowMillis {
		ring = ring[1:]
	}
	if len(ring) == MaxKeys {
		a.Code, a.Field, a.Reason = CodeFull, "keys", "what the oldest key has signed can still be alive"
		return
	}
	r.ringNumber++
	r.ring = append(ring, pass.Key{Number: r.ringNumber, MadeMillis: r.nowMillis, Secret: q.Secret})
	r.changed()
}

// signsUntil returns when all tokens that a retired key signed have expired. No token expires while calling is
// suspended, since its owner could not use it.
func (r *Room) signsUntil(k *pass.Key) int64 {
	since := k.RetiredMillis
	if r.presenceChecks {
		since = max(since, r.pace.openedMillis)
	}
	if r.suspended {
		return never
	}
	return since + r.lifeMillis + signedLate
}
