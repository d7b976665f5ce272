package till

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

func TestALateShowWaitsForLateComersAfterMidnight(t *testing.T) {
	now := time.Now()
	atMidnight := time.FixedZone("", -int(now.Unix()%(24*60*60)))
	v := &desk.Visit{Words: i18n.In("en", atMidnight)}
	for since, want := range map[time.Duration]bool{10 * time.Minute: false, 40 * time.Minute: true} {
		if got := isPast(v, &catalog.Event{Event: client.Event{StartsAt: new(now.Add(-since))}}); got != want {
			t.Errorf("after %s, past is %v", since, got)
		}
	}
}
