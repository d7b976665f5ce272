//go:build race

package costtest

func init() { hasRaceDetector = true }
