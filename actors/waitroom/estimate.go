package waitroom

import "math/bits"

// Polling intervals, in seconds.
const (
	pollSoon    = 1
	pollReady   = 5
	pollInside  = 30
	pollLongest = 60
	pollWaiting = 10 // far less than answerMillis
	pollIdle    = 15 // while the line stands still; also far less than answerMillis
	// pollsPerSecond bounds the polls of all waiting visitors of an event. One core can answer that many besides its
	// other work.
	pollsPerSecond = 15_000
)

const maxWait = 30 * 24 * 3600 // seconds; a longer wait is reported as unknown

// estimate fills in how long it takes until the call, with its error band, and when to ask again.
//
// The wait is the time to call this visitor and all visitors ahead, at the lane's share of a rate. If the room is full,
// the rate is that at which places come free, capped by the configured rate; the calls that filled the room say nothing
// about it. Otherwise it is the configured rate or, if no rate is set, the rate of calls in the past minute. The band
// has three parts. Calls come at random like arrivals, so n calls take n +- 2 sqrt(n). A rate measured on m samples
// errs by 2/sqrt(m). Another tenth covers changes in the meantime.
func (p *View) estimate(s *Status, lane uint8, number uint64, nowMillis int64) {
	switch s.State {
	case StateReady:
		s.PollAfterSeconds = pollReady
	case StateInside:
		s.PollAfterSeconds = pollInside
	case StateSoldOut:
		s.PollAfterSeconds = max(pollIdle, p.pollDelay())
	case StateBefore:
		s.PollAfterSeconds = p.until(p.figures.Config.PreQueueOpensMillis, number, nowMillis)
	case StatePreQueue:
		s.PollAfterSeconds = p.until(p.figures.Config.OpensMillis, number, nowMillis)
	case StateWaiting:
		p.wait(s, lane)
		pause := min(max(s.WaitLowSeconds/4, 2), pollWaiting)
		if p.figures.Phase == PhaseSaleOff || p.figures.Phase == PhasePaused {
			pause = pollIdle
		}
		// A short call must not begin and end between two polls.
		s.PollAfterSeconds = max(min(pause, p.figures.Config.EnterWithinSeconds/2), pollSoon, p.pollDelay())
	default:
		s.PollAfterSeconds = pollLongest
	}
}

// pollDelay returns the delay that keeps the polls of many waiting visitors within pollsPerSecond.
func (p *View) pollDelay() uint32 {
	waiting := uint64(0)
	for _, n := range p.figures.Waiting {
		waiting += n
	}
	return pollDelay(waiting)
}

func pollDelay(waiting uint64) uint32 { return uint32(min(waiting/pollsPerSecond, pollLongest)) }

// until returns the pause before an opening, and spreads the polls after it over some seconds. Pages lengthen a pause
// by up to a quarter, so a long pause ends early enough: a visitor who overslept the opening would miss the first calls.
func (p *View) until(opensMillis int64, number uint64, nowMillis int64) uint32 {
	spread := uint64(max(5, p.pollDelay()))
	until := max(opensMillis-nowMillis, 0) / 1000
	if early := until * 3 / 4; until >= pollLongest || early > int64(spread) {
		return uint32(min(early, pollLongest))
	}
	return uint32(until) + 1 + uint32(number%spread)
}

func (p *View) wait(s *Status, lane uint8) {
	f := &p.figures
	perMinute, measured := p.expected()
	mine, all := p.shares(lane)
	if perMinute == 0 || f.Phase != PhaseSelling {
		return
	}
	n := s.Ahead + 1
	hi, lo := bits.Mul64(n, 60*all)
	if hi >= perMinute*mine {
		return
	}
	seconds, _ := bits.Div64(hi, lo, perMinute*mine)
	if seconds > maxWait {
		return
	}
	// Thousandths of the wait.
	errs := 100 + 2000/squareRoot(n)
	if measured {
		errs += 2000 / squareRoot(p.counted)
	}
	s.WaitSeconds = uint32(seconds)
	s.WaitLowSeconds = uint32(seconds * (1000 - min(errs, 900)) / 1000)
	s.WaitHighSeconds = uint32(seconds*(1000+errs)/1000) + 1
}

// minCounted is the number of samples that is needed to measure a rate.
const minCounted = 4

// expected returns the expected rate of calls, or 0 if it is unknown, and whether it was measured rather than set.
func (p *View) expected() (perMinute uint64, measured bool) {
	f := &p.figures
	set := uint64(f.Config.AdmitPerMinute) * uint64(f.Pressure) / fullPressure
	if set > 0 && !p.narrow {
		return set, false
	}
	if p.counted < minCounted {
		return 0, true
	}
	perMinute = uint64(f.RatePerMinute)
	if p.narrow {
		perMinute = uint64(p.freed)
	}
	if set > 0 {
		perMinute = min(perMinute, set)
	}
	return perMinute, true
}

// shares returns the lane's share, and the sum of the shares of all lanes with waiting visitors.
func (p *View) shares(lane uint8) (mine, all uint64) {
	f := &p.figures
	for i := range f.Lanes {
		share := uint64(max(f.Config.PublicShare, 1))
		if i > 0 {
			share = uint64(f.Config.Lanes[i-1].Share)
		}
		if i == int(lane) {
			mine = share
		}
		if i == int(lane) || f.Waiting[i] > 0 {
			all += share
		}
	}
	return mine, all
}

// squareRoot returns the square root, rounded down.
func squareRoot(n uint64) uint64 {
	if n == 0 {
		return 1
	}
	x := uint64(1) << ((bits.Len64(n) + 1) / 2)
	for {
		y := (x + n/x) / 2
		if y >= x {
			return x
		}
		x = y
	}
}
