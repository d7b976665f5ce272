package events

import (
	"testing"
	"time"
)

func TestPastedDatesAreRead(t *testing.T) {
	first := time.Date(2040, 3, 1, 19, 30, 0, 0, time.UTC)
	want := time.Date(2040, 3, 23, 19, 30, 0, 0, time.UTC)
	for _, text := range []string{
		"2040-03-23", "\ufeff2040-03-23 19:30\r\n\r\n", "23.3.2040\t19:30\t\t\r", `"23.03.2040";"19:30"`, "2040-03-23,19:30,",
		"• Fri 23 March 2040, 7:30 pm", "- Fr, 23.03.2040, 19.30 Uhr", "vendredi 23 mars 2040 à 19h30", "3/23/2040\u2028;;",
		"Freitag\t23.03.2040\t19:30:00", "March\u00a023, 2040", `"2040-03-23","19:30"`,
	} {
		if got, err := listedDays(text, first); err != nil || len(got) != 1 || !got[0].Equal(want) {
			t.Errorf("%q is %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"23.3.40", "23.3.2040, 24.3.2040", "04/05/2040", "31.4.2040", "2040-03-23 19:30-22:00"} {
		if got, err := listedDays(text, first); err == nil {
			t.Errorf("%q is taken for %v", text, got)
		}
	}
}
