package pretix

import "github.com/parterre/parterre/actors/chart"

// Deprecated: use chart.MaxProblems.
const MaxProblems = chart.MaxProblems

// Deprecated: use chart.Invalid.
type Invalid = chart.Invalid

// Deprecated: use chart.Problem.
type Problem = chart.Problem
