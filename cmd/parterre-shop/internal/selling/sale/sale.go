package sale

import (
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the type Sale, whose methods are the package's interface, and builds the queue that runs the purchases.

// Sale sells places, and gives money back. Its methods write a purchase's row, and its [Sale.Queue] runs the steps.
type Sale struct {
	Store *store.Store
	Core  *client.Client
	Log   *slog.Logger
	// Pay takes new payments; nil = no keys are set. The providers in Former only finish and refund their payments.
	Pay    pay.Provider
	Former pay.Providers
	// IsOffline says that staff want no online payments. Pay then only serves the carts that were checked out before.
	IsOffline bool
	// Grace is how long after a hold's end a payment may still come: its places are taken again if they are free.
	Grace time.Duration
	// Look is how long the shop waits for a webhook before it first polls a payment. The pauses double from there.
	Look  time.Duration
	Rules FraudRules
	// Zone is where the days of invoices end; nil = UTC.
	Zone *time.Location

	// These four services are required: see [Sale.MustBeComplete].
	Catalog   Catalog
	Ticketing Ticketing
	Audience  Audience
	Copier    Copier

	halls       season.Halls // finds the seats that are free at all events of a subscription
	throttle    paymentThrottle
	lastWebhook atomic.Int64 // when the last webhook came

	noRecordsUntil  atomic.Int64 // until then no purchase's record goes to the cluster, whose upgrade is pending
	hasReplaceLevel atomic.Bool  // the cluster is known to have the feature level replaceLevel
}

// workers are enough for 25 purchases a second, if each waits almost two seconds for the provider's three answers.
const workers = 48

// Queue returns the queue of purchases. The program sweeps it, which runs the steps that are due.
func (s *Sale) Queue() *jobs.Queue {
	return &jobs.Queue{
		Store: s.Store, Table: "purchases", Key: "purchase", Do: s.do, Workers: workers, Log: s.Log,
		Stuck: func(err error) bool { return s.Providers().Stuck(err) },
	}
}

// History returns the histories of the purchases.
func (s *Sale) History() orderhistory.History { return orderhistory.History{Store: s.Store} }

// IsRefusal reports whether the core has decided against a request. Other errors, such as that of a revoked key, say
// nothing about the places or the order.
func IsRefusal(err error) bool {
	p, found := errors.AsType[*client.Problem](err)
	decisions := []int{http.StatusNotFound, http.StatusConflict, http.StatusGone, http.StatusUnprocessableEntity}
	// p.From is set if the answer came from something in between, such as a proxy, and not from the core.
	return found && p.From == "" && slices.Contains(decisions, p.Status)
}
