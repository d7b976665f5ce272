package ticket

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// Reminder returns a calendar entry for the beginning of an event's sale. It rings a quarter of an hour before.
func (m *Maker) Reminder(w *words.Words, e *catalog.Event, opens time.Time) []byte {
	title := icalEscapes.Replace(w.T("remind_title", e.TitleIn(w.Lang)))
	return calendarOf([]string{
		"BEGIN:VEVENT",
		"UID:" + icalEscapes.Replace(m.URL+e.Path()), "DTSTAMP:" + time.Now().UTC().Format(icalTime),
		"DTSTART:" + opens.UTC().Format(icalTime), "DURATION:PT15M", "SUMMARY:" + title, "URL:" + m.URL + e.Path(),
		"DESCRIPTION:" + icalEscapes.Replace(m.URL+e.Path()),
		"BEGIN:VALARM", "ACTION:DISPLAY", "TRIGGER:-PT15M", "DESCRIPTION:" + title, "END:VALARM",
		"END:VEVENT",
	})
}
