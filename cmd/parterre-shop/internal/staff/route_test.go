package staff

import "testing"

func TestEveryRouteDeclaresRoleScopeAndBody(t *testing.T) {
	for _, route := range AllRoutes() {
		if err := route.validate(); err != nil {
			t.Error(err)
		}
	}
	for name, route := range map[string]Route{
		"no role":              get("", Filtered, "/staff/x", nil),
		"no scope":             get(reader, "", "/staff/x", nil),
		"no body":              {Pattern: "POST /staff/x", Role: reader, Scope: Filtered},
		"an unchecked order":   get(reader, OfEvent, "/staff/orders/{purchase}/x/{event}", nil),
		"an unchecked chart":   get(reader, Filtered, "/staff/x/{chart}", nil),
		"a show without event": get(reader, OfShow, "/staff/x", nil),
	} {
		if route.validate() == nil {
			t.Errorf("a route with %s is accepted", name)
		}
	}
}
