package sale

import (
	"testing"
	"time"
)

func TestTheDaysOfAnInvoice(t *testing.T) {
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2027, time.March, 19, 15, 0, 0, 0, zurich) // a Friday; clocks change on the 28th
	for daysAhead, want := range map[int]string{
		60: "Fri 2 Apr 23:59, Tue 30 Mar 09:00, Wed 7 Apr 23:59",
		7:  "Tue 23 Mar 23:59, Sat 20 Mar 09:00, Fri 26 Mar 23:59",
		1:  "Fri 19 Mar 23:59, Tue 16 Mar 09:00, Wed 24 Mar 23:59",
	} {
		const layout = "Mon 2 Jan 15:04"
		due := dueDay(now, new(now.AddDate(0, 0, daysAhead).UTC()))
		if got := due.Format(layout) + ", " + remindAt(due).Format(layout) + ", " + lapsesAt(due).Format(layout); got != want {
			t.Errorf("%d days before the event: %s", daysAhead, got)
		}
	}
}

// inMarch returns a time in March 2027, whose first day is a Monday; nil for the day 0.
func inMarch(day int) *time.Time {
	if day == 0 {
		return nil
	}
	return new(time.Date(2027, time.March, day, 15, 0, 0, 0, time.UTC))
}

func TestTheDueDayFollowsTheEvent(t *testing.T) {
	for name, c := range map[string]struct{ today, due, was, begins, want int }{ // the invoice is of the first
		"brought forward":                  {2, 15, 30, 10, 7},
		"brought forward to tomorrow":      {2, 15, 30, 3, 2},
		"brought forward a little":         {2, 15, 30, 25, 15},
		"brought forward while overdue":    {17, 15, 30, 18, 15},
		"brought forward after more time":  {2, 10, 11, 9, 8},
		"brought forward, due after it":    {2, 15, 11, 9, 13},
		"put off when it is overdue":       {16, 13, 16, 30, 16},
		"put off":                          {2, 2, 5, 30, 15},
		"put off a little":                 {2, 2, 5, 9, 6},
		"put off after staff gave time":    {2, 9, 10, 11, 9},
		"put off without a new date":       {2, 2, 5, 0, 15},
		"given a date for the first time":  {2, 15, 0, 10, 7},
		"given a date that does not press": {2, 22, 0, 30, 22},
	} {
		got := dueDayAfterMove(*inMarch(c.today), *inMarch(1), lastSecond(*inMarch(c.due)), inMarch(c.was), inMarch(c.begins))
		if !got.Equal(lastSecond(*inMarch(c.want))) {
			t.Errorf("%s: it is due on %s", name, got)
		}
	}
}

func TestAnEarlierHourTakesNoTimeBack(t *testing.T) {
	due := lastSecond(*inMarch(10)) // staff gave time until the day before the event
	got := dueDayAfterMove(*inMarch(2), *inMarch(1), due, inMarch(11), new(inMarch(11).Add(-time.Hour)))
	if !got.Equal(due) {
		t.Errorf("it is due on %s", got)
	}
}

func TestMoreTimeEndsBeforeAnEventOnlyForTicketsThatWait(t *testing.T) {
	for name, c := range map[string]struct {
		today, due, begins int
		isWithheld         bool
		want               int
	}{
		"on the day of the invoice": {1, 15, 0, true, 22},
		"when it is nearly due":     {14, 15, 31, true, 28},
		"ten days before the event": {1, 8, 11, true, 10},
		"with the tickets sent":     {1, 8, 11, false, 15},
		"after the event":           {12, 8, 11, true, 26},
	} {
		got := extendedDueDay(*inMarch(c.today), lastSecond(*inMarch(c.due)), inMarch(c.begins), c.isWithheld)
		if !got.Equal(lastSecond(*inMarch(c.want))) {
			t.Errorf("%s: it is due on %s", name, got)
		}
	}
}

func TestATransferNeedsTwoWorkingDays(t *testing.T) {
	for today, earliest := range map[int]int{1: 3, 4: 8, 5: 9, 6: 9, 7: 9} {
		if canArrive(*inMarch(today), inMarch(earliest-1)) || !canArrive(*inMarch(today), inMarch(earliest)) {
			t.Errorf("a transfer on day %d does not arrive on day %d", today, earliest)
		}
	}
}
