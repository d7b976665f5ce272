package staff

import (
	"slices"
	"testing"
)

func TestEachSpecialBodyHasItsRoute(t *testing.T) {
	routes := (&Server{}).Routes().Patterns()
	for route := range specialBodies {
		if !slices.Contains(routes, route) {
			t.Errorf("%s is no route", route)
		}
	}
}
