package waitroom

// pace is the rate at which visitors are called: a token bucket in log time, and a count of calls over the recent
// past. All in integers: credit is in calls per minute, times thousandths of pressure, times milliseconds.
type pace struct {
	credit   uint64
	atMillis int64 // until when credit was given
	pressure uint32

	openedMillis int64
	// beganMillis is openedMillis as it was at the first call, since feature.FirstCall; 0 = nobody was called yet.
	beganMillis int64
	calls       recent
	freed       recent // places that sessions and expired calls gave back
}

const (
	fullPressure = 1_000
	minPressure  = 10 // thousandths: pressure never stops the room completely
	perCall      = 60_000 * fullPressure
	burstMillis  = 1_000 // at most this much time's calls may come at once, but at least one call
	tickMillis   = 300   // a call may be this late without delaying later calls
	// maxFill bounds what one fill counts, so that nothing overflows: 16 hours.
	maxFill = 60_000_000
)

// speed returns the credit per millisecond.
func (r *Room) speed() uint64 { return uint64(r.config.AdmitPerMinute) * uint64(r.pressure()) }

// pressure returns the effective pressure. The leader's measurement is ignored if no target is set.
func (r *Room) pressure() uint32 {
	if r.config.TargetCommitMillis == 0 {
		return fullPressure
	}
	return r.pace.pressure
}

func (p *pace) fill(nowMillis int64, speed uint64) {
	elapsed := uint64(min(max(nowMillis-p.atMillis, 0), maxFill))
	p.credit = min(p.credit+elapsed*speed, max(perCall+speed*tickMillis, speed*burstMillis))
	p.atMillis = nowMillis
}

// ready returns how many visitors may be called now.
func (p *pace) ready() uint32 { return uint32(p.credit / perCall) }

// spend subtracts the credit of that many calls, down to zero.
func (p *pace) spend(calls uint32) { p.credit -= min(p.credit, uint64(calls)*perCall) }

// nextMillis returns when the next call has its credit.
func (p *pace) nextMillis(speed uint64) int64 {
	if p.credit >= perCall {
		return p.atMillis
	}
	return p.atMillis + int64((perCall-p.credit+speed-1)/speed)
}

// recent counts something over the past minute, in spans of log time.
type recent struct {
	counts [recentSpans]uint32 // counts[span%recentSpans]
	newest uint64              // the newest span that is counted
}

const (
	recentSpans = 12
	spanMillis  = 5_000
)

func span(millis int64) uint64 { return uint64(max(millis, 0)) / spanMillis }

// count adds n, and forgets spans that are too long ago.
func (c *recent) count(nowMillis int64, n uint32) {
	now := span(nowMillis)
	if now >= c.newest+recentSpans {
		c.counts = [recentSpans]uint32{}
	} else {
		for s := c.newest + 1; s <= now; s++ {
			c.counts[s%recentSpans] = 0
		}
	}
	c.newest = now
	c.counts[now%recentSpans] += n
}

// perMinute returns the rate over the past minute, or since sinceMillis if that is later, and the number of samples.
func (c *recent) perMinute(nowMillis, sinceMillis int64) (rate uint32, counted uint64) {
	now := span(nowMillis)
	for i := range uint64(recentSpans) {
		if s := c.newest - i; s <= c.newest && s+recentSpans > now {
			counted += uint64(c.counts[s%recentSpans])
		}
	}
	from := max(sinceMillis, (int64(now)-recentSpans+1)*spanMillis)
	over := uint64(max(nowMillis-from, spanMillis))
	return uint32(min(counted*60_000/over, 1<<32-1)), counted
}
