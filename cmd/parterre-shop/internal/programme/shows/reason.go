package shows

import "time"

// Reason has the house's own words about one change of an event, for the mail to its customers.
type Reason struct {
	Texts Texts     `json:"texts"`
	At    time.Time `json:"at"`
	// StartsAt is the new date; zero = it is not known, or the event is cancelled.
	StartsAt    time.Time `json:"starts_at,omitzero"`
	IsCancelled bool      `json:"cancelled,omitempty"`
}

// reasonLasts bounds for how long mails get a reason. The API can repeat a change, and gives no reason.
const reasonLasts = 7 * 24 * time.Hour

// For returns the words in a language if they are about an event's present state, and else "".
func (r *Reason) For(lang string, startsAt *time.Time, isCancelled bool) string {
	if startsAt == nil || isCancelled {
		startsAt = &time.Time{}
	}
	if r == nil || r.IsCancelled != isCancelled || !r.StartsAt.Equal(*startsAt) || time.Since(r.At) > reasonLasts {
		return ""
	}
	return r.Texts.In(lang, Text).Text
}
