package session

import (
	"context"
	"crypto/rand"
	"errors"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	codeLifetime = 10 * time.Minute
	// stewardMark begins the secret of a steward's phone.
	stewardMark = "steward."
	maxName     = 60 // characters
)

// Steward is a row of the table stewards: a phone, or a code that signs phones in.
type Steward struct {
	ID                   string // the hash of its secret
	Event, Name, Manager string
	Since, Until         int64
	lender               string
}

// NewCode returns a code with which phones borrow a manager's right to scan at an event. isOnLoan means that they stop
// when the manager signs out.
func (s *Sessions) NewCode(ctx context.Context, manager *User, event string) (code string, isOnLoan bool, err error) {
	if _, _, err := s.read(ctx, manager.session); err != nil {
		return "", false, err
	}
	code = rand.Text()
	row := Steward{Event: event, Manager: manager.Me.Key, lender: manager.Loan()}
	return code, manager.Proof == ByProvider, s.addSteward(code, 1, row, codeLifetime)
}

// Code returns the row of a valid code. A code ends when its manager may no longer make one.
func (s *Sessions) Code(ctx context.Context, code string) (*Steward, error) {
	codes, err := s.stewards(ctx, `is_code = 1 and secret = $2`, hashOf(code))
	if err != nil {
		return nil, err
	}
	if len(codes) == 0 {
		return nil, ErrNoCode
	}

	_, err = s.managerOf(ctx, &codes[0], "gate", "planner")
	if errors.Is(err, ErrNobody) {
		return nil, ErrNoCode
	}
	return &codes[0], err
}

// managerOf returns the manager of a code or a phone, or ErrNobody if that manager lacks a role at its event.
func (s *Sessions) managerOf(ctx context.Context, row *Steward, roles ...string) (*User, error) {
	manager, err := s.Lender(ctx, row.lender, roles...)
	if err == nil && !scope.Names(manager.Me.Events).Has(row.Event) {
		return nil, ErrNobody
	}
	return manager, err
}

// Join signs a phone in with a row that Code has returned, and returns the phone's secret.
func (s *Sessions) Join(code Steward, name string) (secret string, err error) {
	code.Name = name
	if name == "" || utf8.RuneCountInString(name) > maxName {
		return "", i18n.NewText("Type your name, in at most %s characters.", maxName).At("name")
	}
	secret = stewardMark + rand.Text()
	return secret, s.addSteward(secret, 0, code, Lifetime)
}

// Phones returns the phones that are signed in at an event, and when its last code expires; 0 = no code is valid.
func (s *Sessions) Phones(ctx context.Context, event string) (phones []Steward, codeUntil int64, err error) {
	codes, err := s.stewards(ctx, `is_code = 1 and event = $2`, event)
	if err != nil {
		return nil, 0, err
	}
	for i := range codes {
		codeUntil = max(codeUntil, codes[i].Until)
	}
	phones, err = s.stewards(ctx, `is_code = 0 and event = $2`, event)
	return phones, codeUntil, err
}

// EndCodes ends the codes of an event. Its phones stay signed in.
func (s *Sessions) EndCodes(event string) error {
	return s.Store.ExecTx(`delete from stewards where event = $1 and is_code = 1`, event)
}

// EndPhone signs a phone of an event out.
func (s *Sessions) EndPhone(event, id string) error {
	return s.Store.ExecTx(`delete from stewards where event = $1 and secret = $2`, event, id)
}

// steward returns the user of a phone, who has the gate of one event for as long as the manager may scan there.
func (s *Sessions) steward(ctx context.Context, id string) (*User, error) {
	const gate = "gate"
	phones, err := s.stewards(ctx, `is_code = 0 and secret = $2`, id)
	if err != nil {
		return nil, err
	}
	if len(phones) == 0 {
		return nil, ErrNobody
	}

	phone := phones[0]
	manager, err := s.managerOf(ctx, &phone, gate)
	if err != nil {
		return nil, err
	}

	rights := client.KeySettings{Roles: []string{gate}, Events: []string{phone.Event}}
	return &User{Me: &client.Key{Key: phone.Name, KeySettings: rights}, Core: manager.Core, session: id}, nil
}

// stewards reads the rows that have not ended. The condition's parameter is $2.
func (s *Sessions) stewards(ctx context.Context, condition, value string) (all []Steward, err error) {
	query := `select secret, event, name, manager, lender, since, until from stewards where until > $1 and ` + condition
	for scan := range s.Store.Rows(ctx, query+` order by since`, time.Now().UnixMilli(), value) {
		var row Steward
		var name, lender []byte
		if err := scan(&row.ID, &row.Event, &name, &row.Manager, &lender, &row.Since, &row.Until); err != nil {
			return nil, err
		}
		if row.Name, err = s.Store.Unseal(name, "name", row.ID); err != nil {
			return nil, err
		}
		if row.lender, err = s.Store.Unseal(lender, "lender", row.ID); err != nil {
			return nil, err
		}
		all = append(all, row)
	}
	return all, nil
}

// addSteward writes a code or a phone, which lasts for a time.
func (s *Sessions) addSteward(secret string, isCode int, row Steward, lasts time.Duration) error {
	now, hash := time.Now(), hashOf(secret)
	return s.Store.Tx(store.InOrder(
		store.Statement(`insert into stewards (secret, is_code, event, name, manager, lender, since, until)
			values ($1, $2, $3, $4, $5, $6, $7, $8)`, hash, isCode, row.Event, s.Store.Seal(row.Name, "name", hash),
			row.Manager, s.Store.Seal(row.lender, "lender", hash), now.UnixMilli(), now.Add(lasts).UnixMilli()),
		store.Statement(`delete from stewards where until < $1`, now.UnixMilli())))
}
