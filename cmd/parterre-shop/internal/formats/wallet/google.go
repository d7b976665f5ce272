package wallet

import (
	"cmp"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/parterre/parterre/actors/typed"
)

// Google makes links that add a pass to Google Wallet.
type Google struct {
	issuer, account string
	key             *rsa.PrivateKey
}

// ReadGoogle reads the key file of a service account (JSON), which may make passes for an issuer.
func ReadGoogle(file, issuer string) (*Google, error) {
	text, err := typed.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var account struct {
		Mail string `json:"client_email"`
		Key  string `json:"private_key"`
	}
	if err := json.Unmarshal(text, &account); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if account.Mail == "" || issuer == "" {
		return nil, errors.New(file + " is no key file of a service account, or the issuer is missing")
	}
	key, err := jwt.ParseRSAPrivateKeyFromPEM([]byte(account.Key))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return &Google{issuer, account.Mail, key}, nil
}

// object is a JSON object.
type object = map[string]any

// saveURL opens Google Wallet with a pass, which stands signed behind it.
const saveURL = "https://pay.google.com/gp/v/save/"

// maxLinkBytes is the length up to which Google calls a link safe.
const maxLinkBytes = 1800

// Link returns the address that adds a pass. It leaves the venue out if the link would be too long.
func (g *Google) Link(p *Pass, now time.Time) (string, error) {
	text := func(value string) object {
		return object{"defaultValue": object{"language": p.Language, "value": value}}
	}
	event := object{
		"issuerName": p.Shop, "reviewStatus": "UNDER_REVIEW", "eventName": text(p.Title),
		"hexBackgroundColor": cmp.Or(p.Colour, plainColour),
	}
	if p.StartsAt != nil {
		times := object{"start": p.StartsAt.Format(time.RFC3339)}
		if p.EndsAt != nil {
			times["end"] = p.EndsAt.Format(time.RFC3339)
		}
		event["dateTime"] = times
	}
	if p.Address != "" { // Google wants both name and address
		event["venue"] = object{"name": text(cmp.Or(p.Venue, p.Address)), "address": text(p.Address)}
	}
	event["id"] = g.id(p.Event, event)
	ticket := object{
		"classId": event["id"], "state": "ACTIVE", "ticketNumber": p.Ticket,
		"barcode":  object{"type": "QR_CODE", "value": p.Code},
		"seatInfo": object{"seat": text(p.Place)},
	}
	if p.Holder != "" {
		ticket["ticketHolderName"] = p.Holder
	}
	if p.Order != "" {
		ticket["reservationInfo"] = object{"confirmationCode": p.Order}
	}
	ticket["id"] = g.id(p.Ticket, ticket)
	token, err := jwt.NewWithClaims(jwt.SigningMethodRS256, jwt.MapClaims{
		"iss": g.account, "aud": "google", "typ": "savetowallet", "iat": now.Unix(),
		"payload": object{"eventTicketClasses": []object{event}, "eventTicketObjects": []object{ticket}},
	}).SignedString(g.key)
	if err == nil && len(saveURL+token) > maxLinkBytes && p.Address != "" {
		shorter := *p
		shorter.Address = ""
		return g.Link(&shorter, now)
	}
	return saveURL + token, err
}

// notInID matches all but the letters, digits, dots, dashes and underscores that Google allows in an id.
var notInID = regexp.MustCompile(`[^\w.-]`)

// id returns the issuer's name of a class or an object. Google keeps the first content that it saw under an id, so
// another content gets another id.
func (g *Google) id(name string, content object) string {
	sum := sha256.Sum256(fmt.Append(nil, name, content)) // maps are printed in order
	return fmt.Sprintf("%s.%x-", g.issuer, sum[:4]) + notInID.ReplaceAllString(name, "_")
}
