package sale

import (
	"math/rand/v2"
	"testing"
)

func TestCashIsRoundedToTheNearestCoin(t *testing.T) {
	for _, c := range []struct {
		before             cashSoFar
		amount, coin, want int64
	}{
		{cashSoFar{}, 1233, 1, 1233},
		{cashSoFar{}, 1232, 5, 1230},
		{cashSoFar{}, 1233, 5, 1235},
		{cashSoFar{}, -1233, 5, -1235},
		{cashSoFar{}, 2, 5, 0},
		{cashSoFar{}, 1225, 50, 1250},
		{cashSoFar{}, 1249, 100, 1200},
		{cashSoFar{1233, 2}, -1233, 5, -1235},
		{cashSoFar{1233, 2}, -1233, 1, -1235}, // rounding was turned off since
		{cashSoFar{1233, 0}, -1233, 5, -1233}, // or on
		{cashSoFar{1233, 2}, -611, 5, -615},
		{cashSoFar{1233, 2}, -611, 1, -611},
		{cashSoFar{1240, -40}, -3, 5, 0},        // the coin was larger
		{cashSoFar{1240, -40}, -1230, 1, -1200}, // no more than was handed over
		{cashSoFar{1260, 0}, -1250, 100, -1260},
	} {
		if got := c.before.inCoins(c.amount, c.coin); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestReturnsInAnyPartsGiveBackWhatWasHandedOver(t *testing.T) {
	random := rand.New(rand.NewPCG(4, 6))
	for range 5000 {
		var c cashSoFar
		coin, steps := []int64{5, 10, 50, 100, 500}[random.IntN(5)], []int64{}
		pay := func(amount int64) {
			cash := c.inCoins(amount, coin)
			c, steps = cashSoFar{c.amount + amount, c.rounding + cash - amount}, append(steps, amount, cash)
			if cash%coin != 0 || cash*amount < 0 || 2*max(c.rounding, -c.rounding) > coin || c.amount+c.rounding < 0 {
				t.Fatalf("coin %d, amounts and cash %v: %+v", coin, steps, c)
			}
		}
		for range 1 + random.IntN(3) {
			pay(1 + random.Int64N(2000))
		}
		for c.amount > 0 {
			pay(-min(c.amount, 1+random.Int64N(700)))
		}
		if c.rounding != 0 {
			t.Fatalf("coin %d, amounts and cash %v: %d are left", coin, steps, c.rounding)
		}
	}
}
