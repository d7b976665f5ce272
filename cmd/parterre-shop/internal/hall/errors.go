package hall

import "errors"

var (
	// ErrOtherHall means that a date cannot take what its model has, since it has another chart.
	ErrOtherHall = errors.New("hall: the date is in another hall")
	// ErrOtherCurrency means that a date cannot take the prices of its model.
	ErrOtherCurrency = errors.New("hall: the date has another currency")
	// ErrEventExists means that another event has the name and the time of a new event.
	ErrEventExists = errors.New("hall: another event has this name and time")
)

// ForeignEventError means that the user's key is not for a new event.
type ForeignEventError struct{ Event string }

func (e *ForeignEventError) Error() string { return "hall: the key is not for the event " + e.Event }

// ForeignChartError means that the user's key is not for a chart.
type ForeignChartError struct{ Chart string }

func (e *ForeignChartError) Error() string { return "hall: the key is not for the chart " + e.Chart }

// AllotmentError means that an allotment has fewer places at a copy, as when it was made through the API.
type AllotmentError struct{ Allotment string }

func (e *AllotmentError) Error() string {
	return "hall: the allotment " + e.Allotment + " was not copied"
}

// SeatError refuses a seat that the user has chosen instead of a sold one.
type SeatError struct {
	Old     Seat
	Chosen  string
	IsTaken bool // else the new hall lacks it
}

func (e *SeatError) Error() string { return "hall: the seat " + e.Chosen + " cannot be given" }

// PlaceError means that a hall has no such seat, table or row.
type PlaceError struct {
	Label string
	IsRow bool
}

func (e *PlaceError) Error() string { return "hall: there is no " + e.Label }
