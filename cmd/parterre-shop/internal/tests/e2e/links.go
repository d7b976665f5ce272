package e2e

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/httpapi/client"
)

var (
	anyTicketNumber = regexp.MustCompile(`([0-9A-Z]{26})-\d`)
	AnyOrderLink    = regexp.MustCompile(`(?i)(?:/o/|%2Fo%2F)([0-9A-Z]{26})\.`)
)

// LinkAudit opens the links of purchases, and compares what they show with the owners that the cluster names.
type LinkAudit struct {
	*testing.T
	Shop string
	DB   *store.Store
	Core *client.Client
}

// Wildcard finds the wildcards of a route.
var Wildcard = regexp.MustCompile(`\{[^}]*\}`)

// OrderOfTicket returns the order in a ticket's number.
func OrderOfTicket(number string) string {
	order, _, _ := strings.Cut(number, "-")
	return order
}

// FillWildcards returns the paths of a pattern, with each valid value of its wildcards, or else with a made-up value.
func FillWildcards(pattern string, valid map[string][]string) (paths []string) {
	at := Wildcard.FindStringIndex(pattern)
	if at == nil {
		return []string{pattern}
	}
	values := slices.Concat(valid[pattern[:at[1]]], valid[pattern[at[0]:at[1]]])
	if len(values) == 0 {
		values = []string{"other"}
	}
	for _, value := range values {
		paths = append(paths, FillWildcards(pattern[:at[0]]+value+pattern[at[1]:], valid)...)
	}
	return paths
}

// Run opens every link of every purchase that has failed or expired, or has given or taken tickets. It returns how many
// of them name another purchase's order.
func (a *LinkAudit) Run() (namingOthers int) {
	ids, err := a.DB.Texts(a.Context(), `select purchase from purchases
		where step = 'failed' or payer != '' or purchase in (select payer from purchases)`)
	Succeeds(a.T, err)
	sales := salestub.Complete(&sale.Sale{Store: a.DB})
	for _, id := range ids {
		p, err := sales.Find(a.Context(), id)
		Succeeds(a.T, err)
		own, foreign := a.ticketsNamedBy(p)
		if len(foreign) > 0 {
			namingOthers++
		}
		values := map[string][]string{"{link}": {sales.Link(id, p.Edition)}, "{ticket}": foreign, "{number}": {"1"}}
		for _, route := range storefront.AllRoutes(&site.Server{}) {
			if !strings.HasPrefix(route.Pattern, "GET /o/{link}") {
				continue
			}
			for _, path := range FillWildcards(strings.TrimPrefix(route.Pattern, "GET "), values) {
				a.open(p, route.Pattern, path, own)
			}
		}
	}
	return namingOthers
}

// ticketsNamedBy returns the valid tickets of the orders that a purchase names, by whether the cluster has it as their
// buyer.
func (a *LinkAudit) ticketsNamedBy(p *sale.Purchase) (own, foreign []string) {
	names, err := a.DB.Texts(a.Context(), `select purchase from purchases where $1 in (purchase, joined)`, p.ID)
	Succeeds(a.T, err)
	for _, part := range p.Parts() {
		if part.Hold == "" {
			continue
		}
		o, err := a.Core.Order(a.Context(), part.Event, part.Hold)
		if code := client.CodeOf(err); code == client.CodeUnknownOrder || code == client.CodeInvalid {
			continue
		}
		Succeeds(a.T, err)
		for _, place := range o.Places {
			if slices.Contains(names, o.Buyer) {
				own = append(own, place.Ticket)
			} else {
				foreign = append(foreign, place.Ticket)
			}
		}
	}
	return own, foreign
}

// open opens one link in a browser that has seen nothing else.
func (a *LinkAudit) open(p *sale.Purchase, pattern, path string, own []string) {
	status, text := NewBuyer(a.T).ReadWhole(http.MethodGet, a.Shop+path, nil)
	isPDF := strings.HasSuffix(pattern, "/tickets.pdf")
	hasNothing := isPDF && len(own) == 0 || strings.HasSuffix(pattern, ".ics") && p.SoldAt == 0
	if hasNothing || strings.Contains(pattern, "{ticket}") {
		if status != http.StatusNotFound {
			a.Errorf("%s of a purchase in the step %s: %d, want 404", path, p.Step, status)
		}
		return
	}
	if status >= http.StatusInternalServerError {
		a.Errorf("%s: %d", path, status)
	}
	if isPDF && !p.HidesCodes() && !strings.Contains(text, own[0]) {
		a.Errorf("%s lacks its own ticket %s", path, own[0])
	}
	for _, number := range anyTicketNumber.FindAllStringSubmatch(text, -1) {
		if !slices.ContainsFunc(own, func(ticket string) bool { return strings.HasPrefix(ticket, number[1]) }) {
			a.Errorf("%s shows a ticket of the order %s, and owns %v", path, number[1], own)
		}
	}
	for _, link := range AnyOrderLink.FindAllStringSubmatch(text, -1) {
		if link[1] != p.ID {
			a.Errorf("%s has the link of the purchase %s", path, link[1])
		}
	}
}
