package app

import (
	"context"
	"database/sql"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/clients"
)

// The types of this file lead from package sale to the services that it may not import.

// shopAudience is the sale.Audience of a whole shop.
type shopAudience struct {
	notify  *notices.Notify
	ballots ballot.Line
	clients *clients.Watch
}

func (a shopAudience) BeforeSale(ctx context.Context, event string) error {
	return a.notify.Watch(ctx, event)
}

func (a shopAudience) ClaimEntry(entry, purchase string) (bool, error) {
	return a.ballots.Claim(entry, purchase)
}

func (shopAudience) EndEntry(tx *sql.Tx, entry, purchase string) error {
	return notices.EndEntry(tx, entry, purchase)
}

func (a shopAudience) AddressRefused(origin string) { a.clients.Refused(origin) }

// noAudience is the sale.Audience of a command that has no buyers of its own. It cannot sell to a ballot's entry.
type noAudience struct{}

var errNoBallots = errors.New("this command has no ballots")

func (noAudience) BeforeSale(context.Context, string) error { return nil }
func (noAudience) ClaimEntry(_, _ string) (bool, error)     { return false, errNoBallots }
func (noAudience) EndEntry(_ *sql.Tx, _, _ string) error    { return errNoBallots }
func (noAudience) AddressRefused(string)                    {}

// runningCopier is the sale.Copier of a shop that serves. That shop makes its copier after its first edition.
type runningCopier struct{ shop *running }

func (c runningCopier) Await(ctx context.Context, event string) error {
	return c.shop.copier.Await(ctx, event)
}

// NoCopier is the sale.Copier of a command that does not serve. Nothing copies there, so it does not wait.
type NoCopier struct{}

func (NoCopier) Await(context.Context, string) error { return nil }
