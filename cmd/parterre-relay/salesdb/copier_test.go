package salesdb

import (
	"log/slog"
	"testing"
	"testing/synctest"
)

func TestAnAttemptThatPanicsIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		attempts := 0
		(&Copier{Log: slog.New(slog.DiscardHandler)}).insist(t.Context(), func() error {
			attempts++
			if attempts == 1 {
				panic("a bad change")
			}
			return nil
		})
		if attempts != 2 {
			t.Errorf("%d attempts", attempts)
		}
	})
}
