package session

import (
	"context"
	"crypto/rand"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// UserOf returns the user of an API key that may sign in. It begins no session.
func (s *Sessions) UserOf(ctx context.Context, key string) (*User, error) {
	if key == "" {
		return nil, ErrNobody
	}
	core := s.Cluster.As(key)
	me, err := s.identify(ctx, core)
	if err != nil {
		return nil, err
	}
	return &User{Me: me, Core: core}, nil
}

// BeginFor starts a session with a person's key, and returns its secret. spend uses up the person's proof, in the same
// transaction. With an admin's [User.Loan], the session ends with that admin's role; "" = it depends on nobody.
func (s *Sessions) BeginFor(
	ctx context.Context, key string, proof Proof, loan string, spend func(*sql.Tx) error,
) (string, error) {
	user, err := s.UserOf(ctx, key)
	if err != nil {
		return "", err
	}
	secret := rand.Text()
	c := &content{Token: oidc.Token{ID: key}, Loans: splitLoan(loan)}
	return secret, s.insert(hashOf(secret), c, spend, store.Statement(
		`update staff_sessions set person = $2, is_first_run = $3, proof = $4 where session = $1`,
		hashOf(secret), user.Me.Key, store.Bit(proof == BySetup), string(proof)))
}

// ProvePasskey returns the write that lets a user's session count as begun with a passkey.
func ProvePasskey(user *User) func(*sql.Tx) error {
	return store.Statement(`update staff_sessions set proof = $2 where session = $1`, user.session, string(ByPasskey))
}

// EndPerson returns the write that ends a person's sessions, and signs out the phones that borrow the person's key.
func EndPerson(person string) func(*sql.Tx) error {
	return store.InOrder(store.Statement(`delete from staff_sessions where person = $1`, person),
		store.Statement(`delete from stewards where manager = $1`, person))
}

// EndOthers returns the write that ends the other sessions of a user's person.
func EndOthers(user *User) func(*sql.Tx) error {
	return store.Statement(`delete from staff_sessions where person != '' and person = $1 and session != $2`,
		user.Person, user.session)
}

// EndAll returns the write that ends all sessions, however they began, and all stewards' codes and phones.
func EndAll() func(*sql.Tx) error {
	return store.InOrder(store.Statement(`delete from staff_sessions`), store.Statement(`delete from stewards`))
}
