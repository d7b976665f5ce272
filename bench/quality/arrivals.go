package quality

import (
	"math"
	"math/rand/v2"
)

// outcome is the fate of a hold.
type outcome uint8

const (
	bought outcome = iota
	released
	expired
)

// party is one buyer's request.
type party struct {
	atMillis    int64 // since the sale began
	size        int32
	outcome     outcome
	afterMillis int64 // from the hold to its payment or release
}

// sizes is the mix of parties of one to six, in a hundred.
var sizes = [...]int{8, 35, 15, 34, 3, 5}

const (
	meanSize = 3.04

	ttlMillis  = 8 * 60_000
	waveMillis = 2 * ttlMillis // a hold made at a wave's last moment has expired when the next one begins
	maxWaves   = 24
	// firstDemand is the demand of the first wave, in halls. Each further wave asks for nextDemand of the previous one,
	// which is more than the seats that come back, and has at least minParties.
	firstDemand = 1.2
	nextDemand  = 0.6
	minParties  = 60

	payMedianMillis = 90_000
	paySigma        = 0.8428 // 95 % within four times the median
)

// arrivals returns all parties of a sale in time order.
func arrivals(seats int, seed uint64) (out []party) {
	random := rand.New(rand.NewPCG(seed, 3))
	demand := firstDemand * float64(seats) / meanSize
	for wave := range maxWaves {
		parties := max(minParties, int(demand))
		for i := range parties {
			out = append(out, party{
				atMillis: int64(wave)*waveMillis + int64(i)*ttlMillis/int64(parties), size: size(random), outcome: outcomeOf(random, wave == 0),
				afterMillis: min(ttlMillis-1, int64(payMedianMillis*math.Exp(paySigma*random.NormFloat64()))),
			})
		}
		demand *= nextDemand
	}
	return out
}

func size(random *rand.Rand) int32 {
	percent := random.IntN(100)
	for i, share := range sizes {
		if percent < share {
			return int32(i + 1)
		}
		percent -= share
	}
	return int32(len(sizes))
}

// outcomeOf draws the outcome of a hold. Later waves keep the proportion of released to expired.
func outcomeOf(random *rand.Rand, first bool) outcome {
	buys, releases := 0.40, 0.25
	if !first {
		buys, releases = 0.60, 0.25*0.40/0.60
	}
	switch at := random.Float64(); {
	case at < buys:
		return bought
	case at < buys+releases:
		return released
	}
	return expired
}
