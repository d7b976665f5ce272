package proxy

// Torn returns the number of connections that were reset by Rule.TearAfterBytes.
//
// Deprecated: count the broken connections at their ends.
func (p *Proxy) Torn() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.torn
}

func (p *Proxy) noteTorn() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.torn++
}
