package ticket

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

const icalTime = "20060102T150405Z"

var icalEscapes = strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\n", `\n`, "\r", "")

// Calendar returns the events for the buyer's calendar (iCalendar, RFC 5545), or nil if they have no date.
func (o *Order) Calendar() []byte {
	var events []string
	for _, key := range o.Purchase.Dates() {
		e := o.events[key]
		hasTicket := slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.Event == key })
		if e.StartsAt == nil || !hasTicket && o.HasSeveral() {
			continue
		}
		id := o.ID // stays the same when the event is moved, and the version rises then
		if key != o.Purchase.Event {
			id += "/" + key
		}
		f := FactsOf(o.Words, e)
		about := []string{o.T("tickets"), f.Doors}
		for i := range o.Tickets {
			if t := &o.Tickets[i]; t.Event == key && !slices.Contains(about, t.Named.String()) {
				about = append(about, t.Named.String())
			}
		}
		events = append(events, "BEGIN:VEVENT", "UID:"+icalEscapes.Replace(id)+"@parterre",
			fmt.Sprint("SEQUENCE:", e.Version), "DTSTAMP:"+time.Now().UTC().Format(icalTime),
			"DTSTART:"+e.StartsAt.UTC().Format(icalTime), endOf(e),
			"SUMMARY:"+icalEscapes.Replace(f.Title), "DESCRIPTION:"+icalEscapes.Replace(Join("\n", about...)),
			"URL:"+o.Link)
		if place := f.Place.String(); place != "" {
			events = append(events, "LOCATION:"+icalEscapes.Replace(place))
		}
		events = append(events, "END:VEVENT")
	}
	if events == nil {
		return nil
	}
	return calendarOf(events)
}

// calendarOf returns a calendar file with the lines of some events.
func calendarOf(events []string) []byte {
	var b strings.Builder
	// A METHOD would make it a message, which needs an ORGANIZER (RFC 5546, 3.2.1).
	b.WriteString("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Parterre//Shop//EN\r\n")
	for _, line := range events {
		fold(&b, line)
	}
	b.WriteString("END:VCALENDAR\r\n")
	return []byte(b.String())
}

// endOf returns the line that says when an event ends. An event of unknown length takes two hours in the calendar.
func endOf(e *catalog.Event) string {
	if ends := e.EndsAt(); ends != nil {
		return "DTEND:" + ends.UTC().Format(icalTime)
	}
	return "DURATION:PT2H"
}

// fold writes a line of at most 75 bytes, and its rest on lines that begin with a space.
func fold(b *strings.Builder, line string) {
	const maxLineBytes = 75
	for room := maxLineBytes; len(line) > room; room = maxLineBytes - 1 {
		end := room
		for !utf8.RuneStart(line[end]) {
			end--
		}
		b.WriteString(line[:end] + "\r\n ")
		line = line[end:]
	}
	b.WriteString(line + "\r\n")
}

// Reminder returns a calendar entry for the beginning of an event's sale. It rings a quarter of an hour before.
func (m *Maker) Reminder(w *i18n.Words, e *catalog.Event, opens time.Time) []byte {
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
