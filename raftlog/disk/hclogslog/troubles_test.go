package hclogslog

import (
	"strconv"
	"testing"
	"time"
)

func TestTroublesOfPastPeersMakeRoomForNewOnes(t *testing.T) {
	s, now := &sink{troubles: map[string]*trouble{}}, time.Now()
	for peer := range 2 * maxTroubles {
		now = now.Add(time.Hour)
		s.repeated(strconv.Itoa(peer), now)
		if _, _, quiet := s.repeated(strconv.Itoa(peer), now); !quiet {
			t.Fatalf("the trouble with peer %d is logged each time", peer)
		}
	}
}
