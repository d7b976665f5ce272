package events

import (
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/internal/guard"
)

func TestADateWhoseChangePanicsFailsAloneAndIsNotCalledUnchanged(t *testing.T) {
	server := &frame.Server{Log: slog.New(slog.DiscardHandler)}
	v := &frame.Visit{Server: server, R: &http.Request{}, Words: &i18n.Words{Lang: "en"}}
	errs := planner.Each(v.Log, []string{"panics", "refused", "changed"}, func(date string) error {
		if date == "panics" {
			panic("oh")
		}
		return map[string]error{"refused": frame.ErrNoPrices}[date]
	})
	if !errors.Is(errs[0], guard.ErrPanic) || errs[2] != nil {
		t.Fatal(errs)
	}
	for i, want := range []string{"Check whether Friday was changed", "Friday stays as it is"} {
		if got := notChanged(v, "Friday", errs[i]); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
