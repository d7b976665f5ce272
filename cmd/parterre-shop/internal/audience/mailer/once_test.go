package mailer

import (
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// Before the move is copied, the notice would come with tickets for seats that the buyer no longer has.
func TestANoticeOfANewHallWaitsUntilTheMoveIsCopied(t *testing.T) {
	p := &Post{Store: storetest.Open(t, storetest.Database(t))}
	_, err := p.Store.Exec(`insert into events (event, revision, chart, name, currency, state)
		values ('show', 7, 'hall', '', 'CHF', 'paused')`)
	if err != nil {
		t.Fatal(err)
	}
	for revision, want := range map[uint64]error{7: nil, 8: ErrTooEarly} {
		moved := &catalog.Event{Chart: &catalog.Chart{}}
		moved.Event = client.Event{Event: "show", Chart: "annex", Revision: revision}
		if err := p.CheckMove(t.Context(), jobs.Now(), "p1", moved); !errors.Is(err, want) {
			t.Errorf("the event has revision %d, and its copy 7: %v, want %v", revision, err, want)
		}
	}
}
