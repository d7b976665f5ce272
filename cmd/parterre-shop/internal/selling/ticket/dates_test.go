package ticket

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAnOrderOfManyShowsIsCalledByTheFirst(t *testing.T) {
	texts, err := i18n.Load("")
	if err != nil {
		t.Fatal(err)
	}
	o := &Order{Purchase: &sale.Purchase{}, Words: texts.In("en", time.UTC), events: map[string]*catalog.Event{}}
	for _, c := range [][2]string{{"A", "A"}, {"B", "A, B"}, {"C", "A, B, C"}, {"D", "A, B and 2 more"}} {
		o.Event = &catalog.Event{Event: client.Event{Event: c[0], Name: c[0]}, Chart: &catalog.Chart{}}
		o.events[c[0]], o.Lines = o.Event, append(o.Lines, &sale.Line{Event: c[0]})
		if got := o.Title(); got != c[1] {
			t.Errorf("got %q, want %q", got, c[1])
		}
	}
}
