package frame

import (
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// highDemandPages are the pages of an event that most houses never need. The menu has them in one fold.
var highDemandPages = []string{"ballot", "room", "touts"}

// Unfolded returns the pages that the menu always shows.
func (m menu) Unfolded() []Link {
	return slices.DeleteFunc(slices.Clone(m.Pages), func(l Link) bool { return l.IsFolded })
}

// Folded returns the pages under "High demand".
func (m menu) Folded() []Link {
	return slices.DeleteFunc(slices.Clone(m.Pages), func(l Link) bool { return !l.IsFolded })
}

// foldPatience is how long a page waits to learn whether its event has a waiting room.
const foldPatience = time.Second

// OpensFold reports whether a folded page is the current one, or sets something that the event uses. A failure only
// leaves the fold closed.
func (v *view) OpensFold(folded []Link) bool {
	e := v.About
	if e.HasBallot || e.IsBound || e.NeedsKnownPayers || e.MaxPlacesPerBuyer > 0 ||
		slices.ContainsFunc(folded, func(l Link) bool { return l.IsCurrent }) {
		return true
	}
	ctx, cancel := context.WithTimeout(v.R.Context(), foldPatience)
	defer cancel()
	if percent, err := v.Settings.Share(ctx, e.Key()); err == nil && percent < shows.Everybody {
		return true
	}
	_, err := v.Core.Room(ctx, e.Key())
	return err == nil
}
