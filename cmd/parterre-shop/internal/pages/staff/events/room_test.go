package events

import (
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestASwitchToADrawNamesItsEmptyOpeningTime(t *testing.T) {
	for mode, want := range map[string]bool{"open": true, "random": false} {
		changed := roomChanges(&client.Room{Mode: mode}, &client.RoomSettings{Mode: "random"})
		if _, isNamed := changed["opens_at"]; isNamed != want {
			t.Errorf("from the mode %s, the changes are %v", mode, changed)
		}
	}
}
