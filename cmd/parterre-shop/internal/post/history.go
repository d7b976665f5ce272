package post

import (
	"cmp"
	"context"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

var stepLabels = map[string]words.Label{work.Done: "Mail sent: %s", work.Failed: "Mail not sent: %s"}

// History returns a line for each mail about a purchase, in no order.
func (p *Post) History(ctx context.Context, purchase string) (all []sale.Action, err error) {
	for scan := range p.Store.Rows(ctx, `select created, step, template from mails
		where purchase = $1 and template != $2`, purchase, sale.Claimed) {
		var at int64
		var step, template string
		if err := scan(&at, &step, &template); err != nil {
			return nil, err
		}
		name := words.Label(strings.ReplaceAll(template, "_", " "))
		if template == sale.MailPay {
			name = words.Label("link for paying")
		}
		all = append(all, sale.Action{At: at, What: cmp.Or(stepLabels[step], "Mail on its way: %s"), Values: []any{name}})
	}
	return all, nil
}
