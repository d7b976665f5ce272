package seatmap

// This file keeps partners' holds and orders apart: a partner sees only those of its own account, while the organiser,
// whose account is "", sees all. The account's name is stored in the buyer's record, so a partner's hold has such a
// record even if it names no buyer. An event needs no table of accounts.

// MaxAccountBytes bounds the name of a partner's account.
const MaxAccountBytes = 128

// accountOf returns the account of a hold or order; "" = the organiser.
func (m *Map) accountOf(h *hold) string {
	if h.buyer == none {
		return ""
	}
	return m.text.get(m.buyers.at(h.buyer).account)
}

// reaches reports whether an account may see a hold or order. The organiser may see all.
func (m *Map) reaches(account string, number uint32) bool {
	return account == "" || m.accountOf(m.holds.at(number)) == account
}

// findNamed finds the hold or order that a request names, if the request's account reaches it. Decisions must not look
// up a caller's id in any other way.
func (m *Map) findNamed(r *Request) (number uint32, ok bool) {
	number, ok = m.findHold(r.ID)
	if ok && r.Account != "" && !m.reaches(r.Account, number) {
		return none, false
	}
	return number, ok
}

// isPartnersBuyer reports whether the buyer of that number belongs to a partner's account.
func (m *Map) isPartnersBuyer(number int) bool { return m.buyers.at(uint32(number)).account != 0 }

func (m *Map) hasAccounts() bool {
	for number := range int(m.buyers.high) {
		if m.isPartnersBuyer(number) {
			return true
		}
	}
	return false
}

// accounts writes the accounts of the partners' buyers into a snapshot, or reads them from it.
func (s *snapshot) accounts() {
	// s.selected calls the function for each buyer that has an account: when writing, those that isPartnersBuyer
	// selects, and when reading, those that the snapshot lists. s.Want marks a snapshot that is being read as damaged
	// unless its condition holds.
	s.selected("account", int(s.m.buyers.high), s.m.isPartnersBuyer, func(number int) {
		b := s.m.buyers.at(uint32(number))
		s.text("account", &b.account, MaxAccountBytes)
		s.Want("account", b.account != 0 && b.holds > 0)
	})
	s.Want("accounts", s.m.hasAccounts()) // a snapshot has this part only if some buyer has an account
}
