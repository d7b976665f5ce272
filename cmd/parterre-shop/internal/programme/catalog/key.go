package catalog

import (
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// MakeKey is the command that makes the shop's API key.
const MakeKey = "parterre key make shop --role box_office --role planner"

// MayOverride reports whether the shop's key may set prices and allotments, as codes and waiting lists need it. A key
// with the role seller does everything else.
func MayOverride(key *client.Key) bool {
	return slices.Contains(key.Roles, "box_office") && slices.Contains(key.Roles, "planner")
}
