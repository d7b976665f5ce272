package access

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestExpiredKeysGiveWayAtALimitAndNoOthers(t *testing.T) {
	long := slices.Repeat([]string{"https://" + strings.Repeat("a", 200)}, maxListed)
	for limit, origins := range map[string][]string{"keys": nil, "bytes": long} {
		key := func(name string, life time.Duration) *Key {
			k := &Key{Name: name, Roles: []string{"reader"}, Origins: origins, ExpiresAt: noon.Add(life)}
			k.MakeSecret()
			return k
		}
		s, another := &State{Format: format}, key("znew", 10_000*time.Hour)
		for i := 0; s.checkRoom(another) == nil; i++ { // the last name expires first
			s.Keys = append(s.Keys, *key(fmt.Sprintf("%04d", i), -time.Duration(i)*time.Second))
			s.bytes += s.Keys[i].size()
		}
		s = reread(t, s)
		_, err := s.WithRoomFor(another, noon).With(&Change{Put: another}, noon)
		if refusal, is := errors.AsType[*Error](err); !is || !refusal.AtLimit() {
			t.Errorf("%s: with keys that have just expired: %v", limit, err)
		}
		with(t, s, Change{Put: key("0000", time.Hour)}) // an update needs no room

		later, oldest := noon.Add(keepExpired), s.Keys[len(s.Keys)-1].Name
		next, err := s.WithRoomFor(another, later).With(&Change{Put: another}, later)
		if err != nil {
			t.Fatal(limit, err)
		}
		needed, _ := next.Needed(later)
		if _, kept := next.find(oldest); kept || len(next.Keys) != len(s.Keys) || needed != 1 {
			t.Errorf("%s: %d of %d keys, %d needed; the oldest is kept: %t", limit, len(next.Keys), len(s.Keys), needed, kept)
		}
	}
}
