package queue

import (
	"math"
)

// parts is the number of parts into which arrival and draw are divided.
const parts = 10

// Draw tests a draw against chance.
type Draw struct {
	Visits    int     `json:"visitors"`
	ChiSquare float64 `json:"chi_square"`
	Freedom   int     `json:"degrees_of_freedom"`
	P         float64 `json:"p"` // probability of a table at least this uneven; 1 if there was nothing to test
}

// Draw tests the order of the visitors who came before the opening.
func (l *Line) Draw() Draw {
	list := l.of(func(v *Visit) bool { return l.drawn(v) && v.Placed && v.Lane == 0 })
	arrived, place := make([]int64, len(list)), make([]int64, len(list))
	for i, v := range list {
		arrived[i], place[i] = v.JoinCalled, int64(v.Place)
	}
	return Uniformity(arrived, place)
}

// minEach is the smallest expected count per cell for which the chi-square test is valid.
const minEach = 5

// Uniformity tests whether two series are independent.
func Uniformity(x, y []int64) Draw {
	d := Draw{Visits: len(x), Freedom: (parts - 1) * (parts - 1), P: 1}
	if len(x) < minEach*parts*parts {
		return d
	}
	a, b := order(x), order(y)
	var cells [parts][parts]int
	var rows, columns [parts]int
	for i := range a {
		r, c := a[i]*parts/len(a), b[i]*parts/len(b)
		cells[r][c]++
		rows[r]++
		columns[c]++
	}
	for r := range cells {
		for c, seen := range cells[r] {
			expected := float64(rows[r]) * float64(columns[c]) / float64(len(a))
			d.ChiSquare += (float64(seen) - expected) * (float64(seen) - expected) / expected
		}
	}
	d.P = chiSquareAbove(d.ChiSquare, d.Freedom)
	return d
}

// order returns each value's position in sorted order. Equal values keep their order.
func order(values []int64) []int {
	at := make([]int, len(values))
	for n, i := range sorted(values) {
		at[i] = n
	}
	return at
}

// chiSquareAbove returns the probability of a value above x, by Wilson and Hilferty's cube root, which is good to three
// digits at the degrees of freedom used here.
func chiSquareAbove(x float64, freedom int) float64 {
	k := float64(freedom)
	z := (math.Cbrt(x/k) - (1 - 2/(9*k))) / math.Sqrt(2/(9*k))
	return math.Erfc(z/math.Sqrt2) / 2
}
