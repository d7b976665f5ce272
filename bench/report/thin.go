package report

import (
	"math"
	"slices"

	"github.com/parterre/parterre/bench/report/plot"
)

// peaks thins a line to at most maxPoints. Of each run of neighbours it keeps the highest.
func peaks(points []plot.Point, maxPoints int) (kept []plot.Point) {
	for neighbours := range slices.Chunk(points, max(1, (len(points)+maxPoints-1)/maxPoints)) {
		kept = append(kept, slices.MaxFunc(neighbours, byValue))
	}
	return kept
}

// A pause is a gap if it is longer than both minGapSeconds and gapShare of the line.
const (
	minGapSeconds = 1.5
	gapShare      = 0.05
)

// withGaps interrupts a line where nothing was measured for a while.
func withGaps(points []plot.Point) (line []plot.Point) {
	longest := max(minGapSeconds, gapShare*(points[len(points)-1].X-points[0].X))
	for i, p := range points {
		if i > 0 && p.X-points[i-1].X > longest {
			line = append(line, plot.Point{X: p.X, Y: math.NaN()})
		}
		line = append(line, p)
	}
	return line
}
