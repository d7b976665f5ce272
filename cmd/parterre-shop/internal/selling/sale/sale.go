package sale

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// Sale sells places.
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
	// Look is after how long a payment is first looked at if no webhook tells of it. The pauses double from there.
	Look  time.Duration
	Rules FraudRules
	// Zone is where the days of invoices end; nil = UTC.
	Zone *time.Location

	// These four services are required: see [Sale.MustBeComplete].
	Catalog   Catalog
	Ticketing Ticketing
	Audience  Audience
	Copier    Copier

	halls       season.Halls
	throttle    paymentThrottle
	lastWebhook atomic.Int64 // when the last webhook came

	noRecordsUntil  atomic.Int64
	hasReplaceLevel atomic.Bool
}

// workers are enough for 25 purchases a second, if each waits almost two seconds for the provider's three answers.
const workers = 48

// Queue returns the queue of purchases, for the caller to sweep.
func (s *Sale) Queue() *jobs.Queue {
	return &jobs.Queue{
		Store: s.Store, Table: "purchases", Key: "purchase", Do: s.do, Workers: workers, Log: s.Log,
		Stuck: func(err error) bool { return s.Providers().Stuck(err) },
	}
}

// History returns the histories of the purchases.
func (s *Sale) History() orderhistory.History { return orderhistory.History{Store: s.Store} }

// change writes something about a purchase, and then works on it. A buyer who leaves does not end that.
func (s *Sale) change(ctx context.Context, id string, write func(*sql.Tx) error) error {
	return s.Queue().After(context.WithoutCancel(ctx), id, write)
}

// Start begins a purchase and holds its places. Its id comes with the buyer's form, so that sending it again does
// nothing. Without Lines, its Event, Hold and Request.Choice make its only line. It sets IsNew.
func (s *Sale) Start(ctx context.Context, p *Purchase) error {
	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		isNew, err := insert(tx, p, Hold)
		if err == nil && !isNew {
			isNew, err = p.startAgain(tx)
		}
		p.IsNew = isNew
		if err != nil {
			return err
		}
		if !isNew {
			return nil
		}
		return p.inheritCode(tx)
	})
}

// startAgain restarts a failed purchase for a buyer who goes back and chooses again.
func (p *Purchase) startAgain(tx *sql.Tx) (restarted bool, err error) {
	return store.Changed(tx.Exec(`update purchases set step = $2, due = $3, created = $3, tries = 0, round = round + 1,
		version = version + 1, event = $4, request = $5, hold = $6, lines = $7, refused = '', joined = '', billing = '',
		season = '', dates = '', places = '', extras = '', reason = '', currency = '', pay_until = 0,
		worth = 0, credit = 0, cancelling = '',
		language = $10, origin = $11, code = $8, code_limit = -1, discount = 0, borrowed = '', lender = '', gift_card = $9
		where purchase = $1 and `+isNameFree,
		p.ID, Hold, jobs.Now(), p.Event, asJSON{&p.Request}, p.Hold, asJSON{p.Lines}, p.Code, p.GiftCard, p.Language,
		p.Origin))
}

func insert(tx *sql.Tx, p *Purchase, step string) (isNew bool, err error) {
	if len(p.Lines) == 0 {
		p.Lines = []*Line{{ID: FirstLine, Event: p.Event, Hold: p.Hold, Choice: p.Request.Choice}}
	}
	for i := 0; i < len(p.Lines) && step == Hold; i++ {
		p.Lines[i] = p.Lines[i].begin()
	}
	p.arrange()
	return store.Insert(tx, `insert into purchases
		(purchase, step, due, created, event, language, request, hold, lines, payer, origin, code, gift_card)
		values ($1, $2, $3, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)`,
		p.ID, step, jobs.Now(), p.Event, p.Language, asJSON{&p.Request}, p.Hold, asJSON{p.Lines}, p.Payer, p.Origin,
		p.Code, p.GiftCard)
}

// checkSameGiver returns ErrNameTaken unless the stored purchase with a transfer's id is a transfer from the same
// giver, as when a form comes twice.
func checkSameGiver(tx *sql.Tx, p *Purchase) error {
	var giver string
	err := tx.QueryRow(`select payer from purchases where purchase = $1`, p.ID).Scan(&giver)
	if err == nil && giver != p.Payer {
		return ErrNameTaken
	}
	return err
}

// ErrPassedOn says that tickets were passed on too often: each time a mail goes to an address that anybody may type.
var ErrPassedOn = errors.New("sale: the tickets were passed on too often")

// ErrUnpaid says that tickets cannot be passed on yet: their new owner would get codes that wait for an invoice.
var ErrUnpaid = errors.New("sale: the tickets are not paid")

// maxOwners is how many people may have a ticket one after the other.
const maxOwners = 5

func checkOwners(tx *sql.Tx, id string) error {
	var owners int
	err := tx.QueryRow(`with recursive owners (payer) as (
		select payer from purchases where purchase = $1
		union all select p.payer from purchases p join owners on p.purchase = owners.payer
		) select count(*) from owners`, id).Scan(&owners)
	if err == nil && owners > maxOwners {
		err = ErrPassedOn
	}
	return err
}

// Checkout records the buyer of a cart, and asks for the payment. The buyer's details can be corrected until the cart
// is paid. A cart comes back with other prices if its buyer has used its code too often. It stays a cart, with
// ErrTooSmall, if the provider would refuse its sum, and with ErrReserved if it is a reservation.
func (s *Sale) Checkout(ctx context.Context, id string, who Person) error {
	return s.checkOut(ctx, id, who, nil)
}

// checkOut checks a buyer's cart out. With an address it is paid by bank transfer.
func (s *Sale) checkOut(ctx context.Context, id string, who Person, invoice *remittance.Address) error {
	return s.change(ctx, id, func(tx *sql.Tx) error {
		var hasCode, isReserved bool
		var giftCard, currency string
		var left int64
		err := tx.QueryRow(moveOnSQL+` returning code_uses > 0, reserved_until > 0, gift_card, currency, `+leftToPay,
			id, Cart, Open, jobs.Now()).Scan(&hasCode, &isReserved, &giftCard, &currency, &left)
		if errors.Is(err, sql.ErrNoRows) {
			return s.correctPerson(tx, id, who)
		}
		if isReserved { // an unpaid or failed payment would end it before its deadline
			return ErrReserved
		}
		if err == nil {
			err = s.writePerson(tx, id, who)
		}
		if err != nil {
			return err
		}
		if hasCode {
			isLimited, err := limitBuyer(tx, id)
			if err != nil {
				return err
			}
			if isLimited {
				return nil
			}
		}
		if err := chargeGiftCard(tx, id, giftCard, s.MinPayment(currency)); err != nil {
			return err
		}
		if invoice != nil {
			return s.payByBank(tx, id, invoice)
		}
		return s.checkMinPayment(tx, id, left, currency)
	})
}

const moveOnSQL = `update purchases set step = $3, due = $4, tries = 0, version = version + 1
	where purchase = $1 and step = $2 and busy = 0`

// moveOn moves a purchase that waits in one step to another one.
func moveOn(tx *sql.Tx, id, from, to string) (moved bool, err error) {
	return store.Changed(tx.Exec(moveOnSQL, id, from, to, jobs.Now()))
}

// advance moves a purchase that waits in one step to another one, and then works on it. write is called in the same
// transaction, unless the purchase is in another step or busy; nil = there is nothing more to write.
func (s *Sale) advance(ctx context.Context, id, from, to string, write func(*sql.Tx) error) error {
	return s.change(ctx, id, func(tx *sql.Tx) error {
		moved, err := moveOn(tx, id, from, to)
		if err != nil {
			return err
		}
		if !moved || write == nil {
			return nil
		}
		return write(tx)
	})
}

// LeaveCart gives the places of a cart back. A reservation stays.
func (s *Sale) LeaveCart(ctx context.Context, id string) error {
	return s.change(ctx, id, store.Statement(moveOnSQL+` and reserved_until = 0`, id, Cart, Undo, jobs.Now()))
}

// ErrBusy says that something else is being done with a purchase.
var ErrBusy = errors.New("sale: the purchase is being worked on")

// Follow schedules purchases for settling whose orders were changed, for example by the box office. It is a hook for
// salesdb.Copier.
func (s *Sale) Follow(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
	for i := range changes {
		var err error
		switch c := &changes[i]; c.Type {
		case client.ChangeOrderCancelled, client.ChangeOrderChanged, client.ChangeOrderMoved:
			err = settleAgain(ctx, tx, c.Reference, c.Buyer) // the payer and the owner of the tickets
		case client.ChangeEventChanged:
			err = errors.Join(settleOldCodes(ctx, tx, c.Event), followChange(tx, c))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// settleAgain schedules purchases for settling. A purchase that a worker has is settled once more, since the worker may
// have read the order before the change.
func settleAgain(ctx context.Context, tx *sql.Tx, payer, owner string) error {
	_, err := tx.ExecContext(ctx, `update purchases set stale = 1 where purchase in ($1, $2) and busy = 1`, payer, owner)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, `update purchases set step = $3, due = $4, version = version + 1
		where purchase in ($1, $2) and busy = 0 and step in `+StepsWith(Resting), payer, owner, Settle, jobs.Now())
	return err
}

// IsRefusal reports whether the core has decided against a request. A key that was revoked, say, is no decision.
func IsRefusal(err error) bool {
	p, found := errors.AsType[*client.Problem](err)
	decisions := []int{http.StatusNotFound, http.StatusConflict, http.StatusGone, http.StatusUnprocessableEntity}
	return found && p.From == "" && slices.Contains(decisions, p.Status)
}
