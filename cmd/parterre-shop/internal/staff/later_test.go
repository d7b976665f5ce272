package staff

import (
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/internal/guard"
)

func TestADateWhoseChangePanicsFailsAloneAndIsNotCalledUnchanged(t *testing.T) {
	v := &Visit{Server: &Server{Log: slog.New(slog.DiscardHandler)}, R: &http.Request{}, Words: &words.Words{Lang: "en"}}
	errs := hall.Each(v.Log, []string{"panics", "refused", "changed"}, func(date string) error {
		if date == "panics" {
			panic("oh")
		}
		return map[string]error{"refused": errNoPrices}[date]
	})
	if !errors.Is(errs[0], guard.ErrPanic) || errs[2] != nil {
		t.Fatal(errs)
	}
	for i, want := range []string{"Check whether Friday was changed", "Friday stays as it is"} {
		if got := v.notChanged("Friday", errs[i]); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
