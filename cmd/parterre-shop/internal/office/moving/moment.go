package moving

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
)

// moment is the beginning that a row names.
type moment struct {
	seconds          int64 // since 1970; without an offset, as if the file's clock were UTC
	isDay, hasOffset bool
}

func momentOf(row *movefile.Row) moment { return moment{row.Begins.Unix(), row.IsDay, row.HasOffset} }

// in returns the moment in a zone.
func (m moment) in(zone *time.Location) time.Time {
	t := time.Unix(m.seconds, 0).UTC()
	if m.hasOffset {
		return t.In(zone)
	}
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), 0, 0, zone)
}

// end returns the moment in a zone, or the end of its day.
func (m moment) end(zone *time.Location) time.Time {
	return m.in(zone).AddDate(0, 0, store.Bit(m.isDay))
}

// format writes a time as exactly as the moment is known.
func (m moment) format(t time.Time) string {
	if m.isDay {
		return t.Format(time.DateOnly)
	}
	return t.Format("2006-01-02 15:04")
}

// matches reports whether a beginning, in its own zone, is in the moment's minute or on its day.
func (m moment) matches(begins time.Time) bool {
	return m.format(begins) == m.format(m.in(begins.Location()))
}
