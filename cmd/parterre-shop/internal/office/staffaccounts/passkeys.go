package staffaccounts

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"
	"golang.org/x/net/idna"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

var (
	errPasskey    = i18n.NewText("This passkey was not accepted. Try again, or use another one.").At("")
	errNoPasskeys = i18n.NewText("Passkeys need a shop with a host name and HTTPS.").At("")
)

// Passkey signs a person in from a device.
type Passkey struct {
	ID            string
	Created, Used int64 // Used is 0 until the first sign-in
	passkeyContent
}

// passkeyContent is the sealed part of a passkey.
type passkeyContent struct {
	Name       string              `json:"name"`
	Credential webauthn.Credential `json:"credential"`
}

// Challenge asks a browser for a passkey. The shop stores nothing for it, so strangers cannot fill the database.
type Challenge struct {
	Options any    `json:"options"` // for navigator.credentials
	State   string `json:"state"`   // sealed; it comes back with the answer
}

// owner is a person as package webauthn needs one.
type owner struct {
	*Person
	passkeys []Passkey
}

func (o *owner) WebAuthnID() []byte          { return []byte(hashOf(o.ID)) } // at most 64 bytes
func (o *owner) WebAuthnName() string        { return o.Mail }
func (o *owner) WebAuthnDisplayName() string { return o.Name }

func (o *owner) WebAuthnCredentials() (all []webauthn.Credential) {
	for i := range o.passkeys {
		all = append(all, o.passkeys[i].Credential)
	}
	return all
}

func (s *People) owner(ctx context.Context, person string) (*owner, error) {
	p, err := s.byID(ctx, person)
	if err != nil {
		return nil, err
	}
	if p == nil {
		return nil, errNoPerson
	}

	passkeys, err := s.Passkeys(ctx, person)
	return &owner{p, passkeys}, err
}

// HasPasskeys reports whether browsers allow passkeys at the shop's address.
func (s *People) HasPasskeys() bool {
	_, err := s.party()
	return err == nil
}

// party returns the shop as a relying party. A passkey is the only proof, so the device must verify its user.
func (s *People) party() (*webauthn.WebAuthn, error) {
	shop, err := url.Parse(s.Post.Tickets.URL)
	if err != nil {
		return nil, errNoPasskeys
	}
	host, err := idna.Lookup.ToASCII(shop.Hostname())
	if err != nil || shop.Scheme != "https" && host != "localhost" {
		return nil, errNoPasskeys
	}
	limit := webauthn.TimeoutConfig{Enforce: true, Timeout: challengeTime}
	party, err := webauthn.New(&webauthn.Config{
		RPID: host, RPDisplayName: cmp.Or(s.Post.Tickets.Shop, host),
		RPOrigins: []string{strings.TrimSuffix(shop.Scheme+"://"+host+":"+shop.Port(), ":")},
		Timeouts:  webauthn.TimeoutsConfig{Login: limit, Registration: limit},
		// Some security keys pad the numbers of a signature.
		Signature: protocol.SignaturePolicy{ECDSAEncoding: protocol.ECDSASignatureEncodingBER},
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			RequireResidentKey: new(true), ResidentKey: protocol.ResidentKeyRequirementRequired,
			UserVerification: protocol.VerificationRequired,
		},
	})
	if err != nil {
		return nil, errNoPasskeys
	}
	return party, nil
}

// challenge seals the state of a challenge for a person; "" = it is for signing in.
func (s *People) challenge(person string, options any, state *webauthn.SessionData) (*Challenge, error) {
	sealed, err := s.Store.SealJSON(state, "challenge", person)
	if err != nil {
		return nil, err
	}
	return &Challenge{options, base64.RawURLEncoding.EncodeToString(sealed)}, nil
}

// resume reads the state that challenge has sealed.
func (s *People) resume(person, text string) (party *webauthn.WebAuthn, state webauthn.SessionData, err error) {
	sealed, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || s.Store.UnsealJSON(sealed, "challenge", person, &state) != nil {
		return nil, state, errPasskey
	}
	party, err = s.party()
	return party, state, err
}

// ChallengeToAdd returns the challenge with which a browser makes a person's passkey.
func (s *People) ChallengeToAdd(ctx context.Context, person string) (*Challenge, error) {
	party, err := s.party()
	if err != nil {
		return nil, err
	}
	o, err := s.owner(ctx, person)
	if err != nil {
		return nil, err
	}
	known := webauthn.Credentials(o.WebAuthnCredentials()).CredentialDescriptors()
	options, state, err := party.BeginRegistration(o, webauthn.WithExclusions(known))
	if err != nil {
		return nil, err
	}
	return s.challenge(person, options.Response, state)
}

// AddPasskey stores the passkey in a browser's answer to [People.ChallengeToAdd]. The device has just verified its
// user, so the session counts as begun with a passkey.
func (s *People) AddPasskey(ctx context.Context, c *securitylog.Change, name, sealed, answer string) error {
	person := c.User.Person
	party, state, err := s.resume(person, sealed)
	if err = cmp.Or(checkName(name), err); err != nil {
		return err
	}
	parsed, err := protocol.ParseCredentialCreationResponseBytes(withoutExtensions(answer))
	if err != nil {
		return s.refusePasskey(person, err)
	}
	return s.changeOwnPasskeys(ctx, c.User, func(o *owner) error {
		if len(o.passkeys) >= maxPasskeys {
			return i18n.NewText("A person can have %d passkeys. Remove one first.", maxPasskeys).At("")
		}
		credential, err := party.CreateCredential(o, state, parsed)
		if err != nil {
			return s.refusePasskey(person, err)
		}
		id := hashOf(string(credential.ID))
		content, err := s.Store.SealJSON(&passkeyContent{name, *credential}, "passkey", id)
		if err != nil {
			return err
		}
		insert := changeOrGone(`insert into staff_passkeys (passkey, person, content, created)
			values ($1, $2, $3, $4) on conflict do nothing`, id, person, content, jobs.Now())
		line := i18n.NewText("%s added the passkey “%s”.", o.label(), name)
		err = s.Store.Tx(store.InOrder(insert, session.ProvePasskey(c.User), recordAndNotify(c, o.Person, line)))
		if errors.Is(err, ErrGone) {
			return errPasskey
		}
		return err
	})
}

// RemovePasskey deletes a passkey of the user. Its device may be lost, so the user's other sessions end.
func (s *People) RemovePasskey(ctx context.Context, c *securitylog.Change, id string) error {
	return s.changeOwnPasskeys(ctx, c.User, func(o *owner) error {
		var lines []*i18n.Text
		for i := range o.passkeys {
			if o.passkeys[i].ID == id {
				lines = append(lines, i18n.NewText("%s removed the passkey “%s”.", o.label(), o.passkeys[i].Name))
			}
		}
		return s.Store.Tx(store.InOrder(
			store.Statement(`delete from staff_passkeys where passkey = $1 and person = $2`, id, o.ID),
			session.EndOthers(c.User), recordAndNotify(c, o.Person, lines...)))
	})
}

// changeOwnPasskeys runs a change alone. It checks session and proof once more, since the change before it may have
// ended the session, or added a first passkey.
func (s *People) changeOwnPasskeys(ctx context.Context, user *session.User, do func(*owner) error) error {
	return s.alone(ctx, func(ctx context.Context) error {
		user, err := s.Sessions.Reread(ctx, user)
		if err != nil {
			return err
		}
		if err := s.CheckProof(ctx, user); err != nil {
			return err
		}
		o, err := s.owner(ctx, user.Person)
		if err != nil {
			return err
		}
		return do(o)
	})
}

// ResetPasskeys lets an admin end all passkeys, sessions and unused links of another person.
func (s *People) ResetPasskeys(ctx context.Context, c *securitylog.Change, id string) error {
	if id == c.User.Me.Key {
		return i18n.NewText("Remove your own passkeys under “Your passkeys”.").At("")
	}
	return s.change(ctx, c.User, id, func(_ context.Context, p *Person) error {
		line := i18n.NewText("The passkeys of %s were reset.", p.label())
		return s.Store.Tx(store.InOrder(lockRow(p), shutOut(p), recordAndNotify(c, p, line)))
	})
}

// ChallengeToSignIn returns the challenge for anybody's passkey.
func (s *People) ChallengeToSignIn() (*Challenge, error) {
	party, err := s.party()
	if err != nil {
		return nil, err
	}
	options, state, err := party.BeginDiscoverableLogin()
	if err != nil {
		return nil, err
	}
	return s.challenge("", options.Response, state)
}

// UsePasskey signs a person in with a browser's answer to [People.ChallengeToSignIn], and returns the session's secret.
// A passkey must answer a later challenge each time, so an answer works once.
func (s *People) UsePasskey(ctx context.Context, sealed, answer string) (string, error) {
	party, state, err := s.resume("", sealed)
	if err != nil {
		return "", err
	}
	parsed, err := protocol.ParseCredentialRequestResponseBytes(withoutExtensions(answer))
	if err != nil {
		return "", s.refusePasskey("", err)
	}
	o, passkey, err := s.findPasskey(ctx, hashOf(string(parsed.RawID)))
	if err != nil {
		return "", err
	}

	allowSyncing(&passkey.Credential, parsed.Response.AuthenticatorData.Flags)
	credential, err := party.ValidateDiscoverableLogin(func(_, _ []byte) (webauthn.User, error) { return o, nil },
		state, parsed)
	if err != nil {
		return "", s.refusePasskey(o.ID, err)
	}
	if credential.Authenticator.CloneWarning {
		return "", s.refusePasskey(o.ID, errCloned)
	}

	content, err := s.Store.SealJSON(&passkeyContent{passkey.Name, *credential}, "passkey", passkey.ID)
	if err != nil {
		return "", err
	}
	spend := changeOrGone(`update staff_passkeys set content = $2, used = $3 where passkey = $1 and used < $3`,
		passkey.ID, content, state.Expires.Add(-challengeTime).UnixMilli())
	secret, err := s.begin(ctx, o.Person, session.ByPasskey, "", spend)
	if errors.Is(err, ErrGone) {
		return "", errPasskey
	}
	return secret, err
}

func (s *People) findPasskey(ctx context.Context, id string) (*owner, *Passkey, error) {
	var person string
	err := s.Store.QueryRowContext(ctx, `select person from staff_passkeys where passkey = $1`, id).Scan(&person)
	if errors.Is(err, sql.ErrNoRows) {
		err = errPasskey
	}
	if err != nil {
		return nil, nil, err
	}
	o, err := s.owner(ctx, person)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(o.passkeys, func(p Passkey) bool { return p.ID == id })
	if i < 0 { // it was just removed
		return nil, nil, errPasskey
	}
	return o, &o.passkeys[i], nil
}

// Passkeys returns a person's passkeys, the oldest first.
func (s *People) Passkeys(ctx context.Context, person string) (all []Passkey, err error) {
	const query = `select passkey, content, created, used from staff_passkeys where person = $1 order by created`
	for scan := range s.Store.Rows(ctx, query, person) {
		var p Passkey
		var content []byte
		if err := scan(&p.ID, &content, &p.Created, &p.Used); err != nil {
			return nil, err
		}
		if err := s.Store.UnsealJSON(content, "passkey", p.ID, &p.passkeyContent); err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}
