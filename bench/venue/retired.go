package venue

import (
	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
)

// Deprecated: use View.
type Picture = View

// NewPicture calls NewView.
//
// Deprecated: use NewView.
func NewPicture(v *Venue, states string) *View { return NewView(v, states) }

// Deprecated: use chart.MaxDocumentBytes.
const MaxDocumentBytes = chart.MaxDocumentBytes

// Deprecated: use seatmap.MaxSeats.
const MaxSeats = seatmap.MaxSeats

// ErrSize means that a document has too many bytes or seats.
//
// Deprecated: use chart.ErrTooLarge and chart.Invalid.
var ErrSize = chart.ErrTooLarge

// withSize makes the error of a document whose counts are out of range match ErrSize, too.
func withSize(text []byte, err error) error {
	if d, problems, _ := chart.Read(text); d == nil && len(problems) > 0 {
		return sizeError{err}
	}
	return err
}

type sizeError struct{ error }

func (e sizeError) Unwrap() []error { return []error{e.error, ErrSize} }
