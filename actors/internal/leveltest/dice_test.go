package leveltest

import "math/rand/v2"

// dice draws from the bare generator, whose numbers are the same in every version of Go.
type dice struct{ source *rand.PCG }

func newDice(seed uint64) dice { return dice{rand.NewPCG(seed, 0x70617274)} }

// below returns a number from 0 to n-1.
func (d dice) below(n int) int { return int(d.source.Uint64() % uint64(n)) }

// between returns a number from least to most.
func (d dice) between(least, most int) int { return least + d.below(most-least+1) }

// chance reports true in that many of a hundred calls.
func (d dice) chance(percent int) bool { return d.below(100) < percent }

func oneOf[T any](d dice, all ...T) T { return all[d.below(len(all))] }

// sometimes returns a value in that many of a hundred calls, and else the zero value.
func sometimes[T any](d dice, percent int, value T) (zero T) {
	if d.chance(percent) {
		return value
	}
	return zero
}

// weighted is a choice that is drawn in proportion to its weight, from a feature level on.
type weighted[T any] struct {
	weight int
	since  uint8
	value  T
}

func draw[T any](d dice, level uint8, choices []weighted[T]) T {
	total := 0
	for _, c := range choices {
		if level >= c.since {
			total += c.weight
		}
	}

	left := d.below(total)
	for _, c := range choices {
		if level < c.since {
			continue
		}
		if left < c.weight {
			return c.value
		}
		left -= c.weight
	}
	panic("the weights have changed")
}
