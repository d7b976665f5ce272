package seatmap

import "github.com/parterre/parterre/actors/feature"

// This file lets a caller correct a refused confirmation under the same idempotency key. A mend is such a corrected
// confirmation, after one that came too late or with a wrong total. The refusal stays under its key, and the mend is
// decided under the key's successor. So a key still buys at most one hold.
//
// For example, a hold costs 100, and a confirmation with the key K expects 90. Its refusal is stored under K. A second
// confirmation with K expects 100, and replay (keys.go) gives it a mismatch. followMends withdraws that, and sets d.key
// to K.successor(), which is unknown. So the request is decided, and its order is stored under the successor. A retry
// of the second request takes the same way, and finds that receipt. A retry of the first request gets the order, too.

// maxMends bounds how often a refused confirmation can be corrected under one key.
const maxMends = 8

// followMends completes the answer that replay has given, and reports whether that answer stands. If it does not, the
// caller must decide the request under d.key.
func (m *Map) followMends(d *decision, wantsAnswer bool) (stands bool) {
	for mends := 0; d.ans.Code == CodeIdempotencyMismatch && m.level >= feature.FreeKeys; mends++ {
		if d.req.Op != OpConfirm || !d.mismatch.mendable || mends == maxMends {
			// The mismatch stands. Its label tells the caller what the first answer was.
			d.ans.Labels = append(d.ans.Labels, d.mismatch.firstCode.String())
			break
		}

		// Withdraw the mismatch, and look under the successor. If that is known, a mend was decided before, and replay
		// answers from it or finds another mismatch.
		d.ans.Code = CodeOK
		d.ans.Reason = ""
		d.ans.Revision = 0
		d.key = d.key.successor()
		if known := m.replay(d, wantsAnswer); !known {
			return false
		}
	}

	// A refusal can make a shop give the money back. So if a later mend has got an order, a retry of the refused
	// request gets that order instead. A request counts as refused if a refusal was replayed, or if it met a mismatch
	// under a key whose first answer was a refusal.
	refused := d.ans.Code != CodeOK && (d.ans.Replayed || d.mismatch.firstCode != CodeOK)
	if refused && wantsAnswer && d.req.Op.pays() && m.level >= feature.FinalRefusals {
		m.preferOrder(d)
	}
	return true
}

// successor returns the key under which a mend of k is remembered: k with its first eight bytes hashed.
func (k Key) successor() Key {
	le.PutUint64(k[:8], finish(fold(le.Uint64(k[:8]), mixFinal)))
	return k
}
