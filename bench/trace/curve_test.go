package trace

import (
	"errors"
	"math"
	"testing"
)

func TestShoppersArriveAsTheCurveSays(t *testing.T) {
	p := DefaultParameters()
	p.Users, p.DurationSeconds, p.Curve = 20_000, 80, &Curve{Seconds: 80, Weights: []float64{1, 3, 0, 4}}
	c := newCrowd(&p, hall(t))
	var shares [8]float64 // of half periods
	for s := range c.shoppers {
		shares[c.arrival(s, 0)/10e6] += 1 / float64(c.shoppers)
		if at := c.arrival(s, 1); at >= c.lastMicros {
			t.Fatalf("the second device of shopper %d comes at the very end, %d", s, at)
		}
	}
	for i, share := range shares {
		if want := p.Curve.Weights[i/2] / 16; math.Abs(share-want) > want/10 {
			t.Errorf("%.3f arrive from second %d on, want %.3f", share, 10*i, want)
		}
	}
}

func TestAnImpossibleCurveIsRefused(t *testing.T) {
	for i, c := range []Curve{
		{0, []float64{1}},
		{2_401, []float64{1}},
		{10, nil},
		{10, make([]float64, maxPeriods+1)},
		{10, []float64{0, 0}},
		{10, []float64{1, -1}},
		{10, []float64{1, math.NaN()}},
	} {
		p := DefaultParameters()
		p.Curve = &c
		if err := p.Validate(); !errors.Is(err, ErrParameter) {
			t.Errorf("curve %d: %v", i, err)
		}
	}
}
