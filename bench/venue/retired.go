package venue

// Deprecated: use View.
type Picture = View

// NewPicture calls NewView.
//
// Deprecated: use NewView.
func NewPicture(v *Venue, states string) *View { return NewView(v, states) }
