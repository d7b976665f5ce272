package mailer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// Domain is the domain of the shop's sender. Receivers look at its DNS records before they believe a mail: Gmail wants
// SPF or DKIM of everybody, and both with DMARC above 5,000 mails a day (support.google.com/mail/answer/81126).
//
// Each method returns what it found, or an error that says what to do.
type Domain struct {
	Name     string
	Resolver *net.Resolver
}

// ErrNoSelector says that DKIM could not be checked: only the mail provider knows under which name its key stands.
var ErrNoSelector = errors.New("no key is under the usual selectors: name your mail provider's with --dkim-selector")

// usualSelectors are tried where none is given.
var usualSelectors = []string{"default", "google", "selector1", "selector2", "s1", "k1", "mail", "dkim"}

func isAbsent(err error) bool {
	failed, is := errors.AsType[*net.DNSError](err)
	return is && failed.IsNotFound
}

// texts returns the TXT records of a name that begin with a version. Spaces and capitals in it do not count.
func (d *Domain) texts(ctx context.Context, name, version string) ([]string, error) {
	all, err := d.Resolver.LookupTXT(ctx, name+".")
	if err != nil && !isAbsent(err) {
		return nil, unanswered(name, err)
	}
	return slices.DeleteFunc(all, func(text string) bool {
		return !strings.HasPrefix(strings.ToLower(strings.ReplaceAll(text, " ", "")), version)
	}), nil
}

// NoAnswer is the key of the error for a lookup that failed.
const NoAnswer = i18n.Label("DNS gave no answer for %s (%s): try again")

// unanswered leaves the name server out of an error: Go names the machine's name server, even if it asked another.
func unanswered(name string, err error) error {
	if failed, is := errors.AsType[*net.DNSError](err); is {
		err = errors.New(failed.Err)
	}
	return i18n.NewText(NoAnswer, name, err)
}

// tag returns the value of a tag in a record of DKIM or DMARC (RFC 6376, 3.2).
func tag(record, name string) string {
	for part := range strings.SplitSeq(record, ";") {
		if key, value, _ := strings.Cut(part, "="); strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// SPF looks for the record that names the servers which may send for the domain.
func (d *Domain) SPF(ctx context.Context) (string, error) {
	records, err := d.texts(ctx, d.Name, "v=spf1")
	switch {
	case err != nil:
		return "", err
	case len(records) == 0:
		return "", i18n.NewText("%s has no record: add the TXT record \"v=spf1 include:… ~all\" "+
			"that your mail provider names", d.Name)
	case len(records) > 1: // RFC 7208, 4.5
		return "", i18n.NewText("%s has %s records, so receivers use none: merge them into one", d.Name, len(records))
	}
	terms := strings.Fields(strings.ToLower(records[0]))
	switch {
	case slices.Contains(terms, "+all") || slices.Contains(terms, "all"):
		return "", i18n.NewText("\"%s\" lets everybody send: end it with ~all", records[0])
	case len(terms) == 2 && strings.HasSuffix(terms[1], "all"):
		return "", i18n.NewText("\"%s\" lets nobody send: add the include:… that your mail provider names", records[0])
	}
	return fmt.Sprintf("%q; your mail provider must be in it", records[0]), nil
}

// DKIM looks for the key with which the mail server signs. selector is its name; "" = one of the usual ones.
func (d *Domain) DKIM(ctx context.Context, selector string) (string, error) {
	selectors := usualSelectors
	if selector != "" {
		selectors = []string{selector}
	}
	for _, s := range selectors {
		name := s + "._domainkey." + d.Name
		records, err := d.texts(ctx, name, "") // the version may be left out
		if err != nil {
			return "", err
		}
		if slices.ContainsFunc(records, func(r string) bool { return tag(r, "p") != "" }) { // an empty key is revoked
			return "a key is at " + name, nil
		}
	}
	if selector == "" {
		return "", ErrNoSelector
	}
	return "", fmt.Errorf("no key is at %s._domainkey.%s: switch DKIM on at your mail provider, and add the record that "+
		"it names", selector, d.Name)
}

// DMARC looks for the domain's policy, or that of a domain above it (RFC 7489, 6.6.3).
func (d *Domain) DMARC(ctx context.Context) (string, error) {
	for name := d.Name; strings.Contains(name, "."); _, name, _ = strings.Cut(name, ".") {
		records, err := d.texts(ctx, "_dmarc."+name, "v=dmarc1")
		switch {
		case err != nil:
			return "", err
		case len(records) > 1 || len(records) == 1 && tag(records[0], "p") == "":
			return "", i18n.NewText("_dmarc.%s must have exactly one record with a policy, such as \"v=DMARC1; p=none\"",
				name)
		case len(records) == 1:
			return fmt.Sprintf("%q at _dmarc.%s", records[0], name), nil
		}
	}
	return "", i18n.NewText("_dmarc.%s has no record: add the TXT record \"v=DMARC1; p=none\"", d.Name)
}

// MX looks for the server that takes replies, and mails that come back.
func (d *Domain) MX(ctx context.Context) (string, error) {
	servers, err := d.Resolver.LookupMX(ctx, d.Name+".")
	switch {
	case err != nil && !isAbsent(err):
		return "", unanswered(d.Name, err)
	case len(servers) == 0 || servers[0].Host == ".": // RFC 7505
		return "", i18n.NewText("%s names no mail server, so replies and mails that come back are lost: add an MX record, "+
			"or send from an address that has a mailbox", d.Name)
	}
	return "replies go to " + strings.TrimSuffix(servers[0].Host, "."), nil
}
