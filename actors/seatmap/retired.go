package seatmap

// Deprecated: use MaxBestAvailableKeys.
const MaxWishKeys = MaxBestAvailableKeys

// Deprecated: use BestAvailable.
type Wish = BestAvailable

// Deprecated: use View.
type Picture = View

// Picture calls View.
//
// Deprecated: use View.
func (m *Map) Picture() *View { return m.View() }
