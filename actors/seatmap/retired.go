package seatmap

// This file keeps the former names of exported things, so that programs which use them still compile.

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
