package waitroom

import "github.com/parterre/parterre/actors/waitroom/pass"

// Deprecated: use CodeCallExpired.
const CodeCallLapsed = CodeCallExpired

// Deprecated: use StateExpired.
const StateLapsed = StateExpired

// Deprecated: use MaxPlacesPerVisitor.
const MaxParty = MaxPlacesPerVisitor

// Deprecated: use pass.Key.
type KeyRecord = pass.Key

// Deprecated: use View.
type Picture = View

// Picture calls View.
//
// Deprecated: use View.
func (r *Room) Picture() *View { return r.View() }
