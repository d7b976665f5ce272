package httpserver

// fileLimit returns the largest budget, since Windows has no limit on open files.
func fileLimit() (uint64, error) { return maxFiles, nil }
