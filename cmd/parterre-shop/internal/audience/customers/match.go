package customers

import (
	"context"
	"encoding/base32"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

// idLetters is the length of a record's ID.
const idLetters = 26

// Key returns a text that is equal for rows which tell of the same customer in the same way.
func (d *Details) Key() string {
	switch {
	case plainNumber(d.Number) != "":
		return "number\n" + plainNumber(d.Number)
	case d.Mail != "":
		return "mail\n" + strings.ToLower(d.Mail) + "\n" + plainName(d.Name)
	}
	return "name\n" + plainName(d.Name) + "\n" + lastDigits(d.Phone) + "\n" + strings.ToLower(d.Address)
}

// match returns the stored record of a customer, or else a new one. A new record's ID follows from its details, so two
// requests cannot both add it, and a file finds it again after staff have changed it.
func (r *Records) match(ctx context.Context, d *Details) (*Record, error) {
	c, err := r.WithNumber(ctx, d.Number)
	if err != nil {
		return nil, err
	}
	if c != nil {
		return c, nil
	}

	id := base32.StdEncoding.EncodeToString(r.Store.HashName("customer " + d.Key()))[:idLetters]
	c, err = r.Find(ctx, id)
	if err != nil {
		return nil, err
	}
	if c != nil {
		return c, nil
	}

	namesakes, err := r.withWord(ctx, wholeName, plainName(d.Name))
	if err != nil {
		return nil, err
	}
	var household []*Record
	if d.Mail != "" {
		household, err = r.WithMail(ctx, r.Store.HashMail(d.Mail))
		if err != nil {
			return nil, err
		}
	}

	for _, c := range slices.Concat(household, namesakes) {
		if c.isSameAs(d) {
			return c, nil
		}
	}
	return &Record{ID: id, Details: *d}, nil
}

// WithNumber returns the record with a customer's number, or nil.
func (r *Records) WithNumber(ctx context.Context, number string) (*Record, error) {
	found, err := r.withWord(ctx, oldNumber, plainNumber(number))
	if err != nil {
		return nil, err
	}

	for _, c := range found {
		if plainNumber(c.Number) == plainNumber(number) {
			return c, nil
		}
	}
	return nil, nil
}

// isSameAs reports whether two sets of details tell of one customer, although they share no number.
func (d *Details) isSameAs(other *Details) bool {
	hasName := plainName(d.Name) == plainName(other.Name)
	switch {
	case plainNumber(d.Number) != "" && plainNumber(other.Number) != "":
		return false
	case d.Mail != "" && other.Mail != "":
		return strings.EqualFold(d.Mail, other.Mail) && (hasName || d.Name == "" || other.Name == "")
	}
	return hasName && d.hasPhone(other.Phone) || d.Key() == other.Key()
}

func (d *Details) hasPhone(phone string) bool {
	return lastDigits(phone) != "" && slices.Contains(phoneEnds(d.Phone), lastDigits(phone))
}

// IsSameName reports whether two names have the same words, in any order and spelling.
func IsSameName(one, other string) bool { return plainName(one) == plainName(other) }

// MayBeOtherThan reports whether two sets of details with one customer number may tell of two customers: they share
// neither email nor name, and differ in one of them.
func (d *Details) MayBeOtherThan(other *Details) bool {
	haveMails := d.Mail != "" && other.Mail != ""
	switch {
	case haveMails && strings.EqualFold(d.Mail, other.Mail):
		return false
	case d.Name != "" && other.Name != "":
		return !nameindex.Agree(d.Name, other.Name)
	}
	return haveMails
}
