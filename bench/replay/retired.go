package replay

// AutoRooms returns rooms whose numbers suit an event of so many places.
//
// Deprecated: use DefaultRooms.
func AutoRooms(mode string, places int64) *Rooms {
	r := DefaultRooms(mode)
	r.complete(1, places)
	return &r
}
