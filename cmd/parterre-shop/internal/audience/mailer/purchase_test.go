package mailer

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// An exchange of 0.3.0 could end with the new tickets, and with all old ones.
func TestAnExchangeThatEndedNoTicketSaysSo(t *testing.T) {
	r := &report{Order: &ticket.Order{Words: i18n.In("en", time.UTC)}, template: sale.MailExchanged, news: &sale.News{}}
	if text := r.changes(); len(text) != 1 || !strings.Contains(text[0], "they remain valid") {
		t.Errorf("the mail says %q", text)
	}
}
