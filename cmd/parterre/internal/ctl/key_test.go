package ctl

import (
	"testing"
	"time"
)

func TestAKeyExpiresAtTheEndOfItsDay(t *testing.T) {
	for text, want := range map[string]time.Time{
		"2027-12-31":           time.Date(2028, 1, 1, 0, 0, 0, 0, time.Local),
		"2027-12-31T18:00:00Z": time.Date(2027, 12, 31, 18, 0, 0, 0, time.UTC),
	} {
		c := &keyConfig{}
		if err := c.setExpiry(text); err != nil || !c.key.ExpiresAt.Equal(want) {
			t.Errorf("%s: %v, %v", text, c.key.ExpiresAt, err)
		}
	}
}
