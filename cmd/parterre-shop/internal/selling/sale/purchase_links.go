package sale

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"database/sql"
	"encoding/base32"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"
)

// This file makes and checks the secret links by which buyers reach their purchases without an account. A long link is
// the purchase's ID, a dot and a signature. A short link is meant to be read in a mail.
//
// The signature covers the purchase's edition. The first edition is "". A correction of the mail address, or the
// removal of an imported address, begins a new edition, and so ends the links that went to the old address.

// Link returns a purchase's long link. Anybody who has it can show and return the tickets. The first argument of
// Store.Link is signed too, but is not part of the link.
func (s *Sale) Link(id, edition string) string { return s.Store.Link("order"+edition, id) }

// FindByLink returns the purchase that a link or a short link names, or sql.ErrNoRows if the link is wrong or has
// ended. It waits for a busy purchase as [Sale.Await] does.
func (s *Sale) FindByLink(ctx context.Context, link string, maxWait time.Duration) (p *Purchase, err error) {
	id, _, isLong := strings.Cut(link, ".")
	if !isLong {
		link = strings.ToUpper(link)
		if id, err = s.ReadShortLink(ctx, link); err != nil {
			return nil, err
		}
	}

	// The signature is checked after the read, since it depends on the purchase's present edition.
	if p, err = s.FindNamed(ctx, id, maxWait); err != nil {
		return nil, err
	}
	linkOf := s.ShortLink
	if isLong {
		linkOf = s.Link
	}
	if !isSame(link, linkOf(id, p.Edition)) {
		return nil, sql.ErrNoRows
	}
	return p, nil
}

// FindNamed works like [Sale.Await], for an id that comes from a link and is not trusted yet. The caller checks the
// link's signature afterwards, since that needs the purchase's edition.
func (s *Sale) FindNamed(ctx context.Context, id string, maxWait time.Duration) (*Purchase, error) {
	if id == "" || !utf8.ValidString(id) || strings.ContainsRune(id, 0) { // PostgreSQL would refuse such a text
		return nil, sql.ErrNoRows
	}
	return s.Await(ctx, id, maxWait)
}

// isSame compares two secrets in a time that does not reveal how much of a guess was right.
func isSame(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// A short link has the beginning of a purchase's ID, and 80 bits of a signature.
const (
	idLetters      = 8
	signatureBytes = 10
)

var (
	randomID  = regexp.MustCompile(`^[A-Z2-7]{26}$`)
	shortLink = regexp.MustCompile(`^[A-Z2-7]{8}-[A-Z2-7]{16}$`)
)

// ShortLink returns a secret name of a purchase that is short enough to be read in a mail. It returns "" for an ID that
// does not have the shop's own form (see IsPurchaseID).
func (s *Sale) ShortLink(id, edition string) string {
	if !randomID.MatchString(id) {
		return ""
	}
	sum := sha256.Sum256([]byte(s.Store.Link("short link"+edition, id)))
	return id[:idLetters] + "-" + base32.StdEncoding.EncodeToString(sum[:signatureBytes])
}

// ReadShortLink returns the ID of the purchase that a short link names; "" = there is none.
func (s *Sale) ReadShortLink(ctx context.Context, link string) (id string, err error) {
	link = strings.ToUpper(link)
	if !shortLink.MatchString(link) {
		return "", nil
	}

	// Several IDs may begin with the same letters. The query reads all of them, since Z is the highest character of an
	// ID, and the signature tells them apart.
	const rest = 26 - idLetters // an ID has 26 characters
	for scan := range s.Store.Rows(ctx, `select purchase, edition from purchases where purchase between $1 and $2`,
		link[:idLetters], link[:idLetters]+strings.Repeat("Z", rest)) {
		var edition string
		if err := scan(&id, &edition); err != nil {
			return id, err
		}
		if isSame(link, s.ShortLink(id, edition)) {
			return id, nil
		}
	}
	return "", nil
}

// IsPurchaseID reports whether a name has the form of the IDs that the shop gives to purchases.
func IsPurchaseID(name string) bool { return randomID.MatchString(name) }

// ShortNumber returns the number of a purchase that people say and type, as MTK2-UEL5. It is no secret, and two
// purchases may share it. An ID of another form is its own number.
func ShortNumber(id string) string {
	if !IsPurchaseID(id) {
		return id
	}
	return id[:idLetters/2] + "-" + id[idLetters/2:idLetters]
}

// Number returns the purchase's [ShortNumber].
func (p *Purchase) Number() string { return ShortNumber(p.ID) }
