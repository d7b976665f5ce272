package body

import (
	"cmp"
	"regexp"
	"time"
)

// Moment reads a time as Unix milliseconds: a text that ParseMoment takes, or a timestamp of msgpack. null is 0.
func (d *Reader) Moment() (millis int64) {
	reason := ""
	switch {
	case d.Null():
	case d.Peek() == tokenTimestamp:
		millis, reason = millisOf(d.msgpackTimestamp())
	case d.Want(TokenText, "must be a time in RFC 3339 or null"):
		millis, reason = ParseMoment(d.Text())
	}
	if reason != "" {
		d.Reject(reason)
	}
	return millis
}

// usualMoment matches the ways in which the libraries of usual languages write a time. Java adds the zone's name.
var usualMoment = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:[.,]\d+)?)?` +
	`(?: ?([Zz]|UTC|([+-]\d\d)(?::?(\d\d))?)(?:\[[\w/+:-]+\])?)?$`)

// ParseMoment returns a time as Unix milliseconds, or why the text is no time. Beyond RFC 3339 it takes a time without
// seconds, a space for the T, the offsets +0100, +01 and UTC, and a zone's name in brackets after the offset. It never
// guesses an offset. Fractions below a millisecond are dropped.
func ParseMoment(text string) (millis int64, reason string) {
	const noMoment = "must be a time in RFC 3339, as 2027-03-01T19:30:00+01:00"
	if t, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return millisOf(t)
	}
	parts := usualMoment.FindStringSubmatch(text)
	if parts == nil {
		return 0, noMoment
	}
	day, minute, seconds, zone := parts[1], parts[2], cmp.Or(parts[3], ":00"), parts[4]
	offset := cmp.Or(parts[5], "+00") + ":" + cmp.Or(parts[6], "00")
	t, err := time.Parse(time.RFC3339Nano, day+"T"+minute+seconds+offset)
	switch {
	case err != nil:
		return 0, noMoment
	case zone == "":
		return 0, "lacks the time zone: add Z for UTC, or an offset such as +01:00"
	}
	return millisOf(t)
}

func millisOf(t time.Time) (millis int64, reason string) {
	if t.Unix() < 0 || t.UnixMilli() <= 0 || t.Year() > 9999 {
		return 0, "must be after 1970 and before 10000"
	}
	return t.UnixMilli(), ""
}
