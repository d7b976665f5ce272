package saletest

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func Cash(p *sale.Purchase) *sale.Payment {
	return &sale.Payment{Means: sale.Cash, Till: "Foyer", Amount: p.ToPay()}
}

func NewPurchase(id string) *sale.Purchase {
	p := &sale.Purchase{ID: id, Event: shoptest.Event, Language: "en"}
	p.Request.BestAvailable = &client.BestAvailable{Quantity: 2}
	return p
}

func NewSeason(id string) *sale.Purchase {
	p := &sale.Purchase{ID: id, Event: shoptest.Season[0], Language: "en"}
	p.Request.BestAvailable = &client.BestAvailable{Types: map[string]int{"season": 2}}
	p.Request.Season = &sale.SeasonRequest{Group: "league", Type: "season"}
	for _, event := range shoptest.Season {
		p.Request.Season.Events = append(p.Request.Season.Events, strings.TrimPrefix(event, "league:"))
	}
	return p
}

// ReturnFirst returns a ticket. No crash can keep the buyer from it.
func ReturnFirst(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	if len(tickets) == 0 {
		return fmt.Errorf("no ticket to return: %s %s", p.Step, p.Reason)
	}
	return Refund(ctx, s, p.ID, []string{tickets[0].Name})
}

// Follow reports a cancelled order to the shop, as the copier would.
func Follow(ctx context.Context, s *sale.Sale, purchase string) error {
	return s.Store.Tx(func(tx *sql.Tx) error {
		return s.Follow(ctx, tx, []client.Change{{Type: client.ChangeOrderCancelled, Reference: purchase}})
	})
}

const GiftEvent = "gifts"

func CardsOf(line string, quantity int) *sale.Line {
	l := &sale.Line{ID: line, Event: GiftEvent}
	l.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: quantity}}
	return l
}

var Ann = sale.Person{Name: "Ann", Mail: "ann@buyer.test"}

var (
	School  = &remittance.Address{Name: "Schule Rain", Postcode: "3000", Town: "Bern", Country: "CH"}
	theatre = &remittance.Account{Address: *School, IBAN: "CH9300762011623852957"}
	ByOlga  = &orderhistory.Action{Who: "olga", What: "Sold by staff"}
)

func Paying(i *sale.Invoice, amount int64) bankfile.Row {
	return bankfile.Row{State: bankfile.Booked, Day: time.Unix(0, 0), Amount: amount, Currency: "CHF", Text: i.Reference}
}

// NoteStatement records that imported statements cover the days around today, for the accounts of all invoices. Only
// then do invoices lapse.
func NoteStatement(s *store.Store) error {
	accounts, err := s.Texts(context.Background(), `select account from invoices union select account from shop
		where account != ''`)
	if err != nil {
		return err
	}

	for _, text := range accounts {
		var account remittance.Account
		if err := json.Unmarshal([]byte(text), &account); err != nil {
			return err
		}
		for days := -1; days <= 1; days++ {
			err := s.ExecTx(`insert into bank_days (account, day) values ($1, $2) on conflict do nothing`,
				account.IBAN, time.Now().UTC().AddDate(0, 0, days).Format(time.DateOnly))
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func AskForInvoice(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	return s.AskForInvoice(ctx, p, School)
}

var OrderFee = client.Settings{Fees: []client.Fee{{Key: "order", Per: "order", Amount: 350}}}

func Adding(seats ...string) client.ChangeRequest {
	return client.ChangeRequest{Add: &client.Selection{Seats: seats}}
}

func BestOf(event string, quantity int) *sale.Line {
	l := &sale.Line{ID: fmt.Sprint(event, quantity), Event: event}
	l.BestAvailable = &client.BestAvailable{Quantity: quantity}
	return l
}

func WithLines(id string, lines ...*sale.Line) *sale.Purchase {
	return &sale.Purchase{ID: id, Language: "en", Lines: lines}
}

var Clerk = &orderhistory.Action{Who: "olga", What: "Settled", Why: "Transferred today"}

func SumOf(bill sale.Bill) (sum int64) {
	for i := range bill {
		sum += bill[i].Quantity * bill[i].Price
	}
	return sum
}
