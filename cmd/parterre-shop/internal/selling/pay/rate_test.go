package pay

import (
	"testing"
	"time"
)

func TestARateSurvivesALateTimeAndASlowSecond(t *testing.T) {
	var r Rate
	now := time.Unix(1000, 0)
	for range 99 {
		r.Count(now)
	}
	r.Count(now.Add(-time.Millisecond))
	r.Refused(now)
	if r.Gap() != paddedSecond/100 {
		t.Errorf("after a late time the gap is %s", r.Gap())
	}
	for range 10 {
		r.Refused(now.Add(time.Minute))
	}
	if r.Gap() != paddedSecond/50 {
		t.Errorf("after a slow second the gap is %s", r.Gap())
	}
}
