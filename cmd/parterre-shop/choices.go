package main

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// choices are the settings that staff can change while a shop runs.
type choices struct {
	name, from string
	mailServer string // "" = none
	zone       *time.Location
	firstZone  *time.Location // see shopsettings.FirstZone; nil = zone
	returns    time.Duration
	look       site.Look
	embedIn    []string
	texts      i18n.Texts
	provider   pay.Provider // nil = none
	former     pay.Providers
	account    *stripe.Client // of the page Payments: provider, or the last of former; nil = none
	isOffline  bool
	isClosed   bool
}

// give notes the flag, variable or file that has set a flag or a variable. The first source counts.
func (c *config) give(name, source string) {
	if c.given == nil {
		c.given = shopsettings.Sources{}
	}
	c.given[name] = cmp.Or(c.given[name], source)
}

// sources returns the source of each setting that no page can change. texts are those of --texts.
func (c *config) sources(texts i18n.Texts) shopsettings.Sources {
	all := shopsettings.Sources{shopsettings.MailHost: c.secretsFile, shopsettings.Payments: c.secretsFile}
	maps.Copy(all, c.given)
	if c.mailServer != "" {
		all[shopsettings.MailHost] = cmp.Or(c.given[mailVariable], mailVariable)
	}
	for _, setup := range providers {
		if c.provider != nil && c.provider.Name() == setup.Name {
			all[shopsettings.Payments] = cmp.Or(c.given[setup.Secrets[0].Name], setup.Secrets[0].Name)
		}
	}
	for key, text := range texts[i18n.Languages[0]] {
		if text != "" && i18n.IsOwn(key) {
			all[key] = filepath.Join(c.texts, "*", key+".txt")
		}
	}
	return all
}

// usualValues returns what the pages show of flags and files, or of their defaults.
func (c *config) usualValues(texts i18n.Texts) shopsettings.Values {
	values := shopsettings.Values{
		shopsettings.Name: c.name, shopsettings.Sender: c.from, shopsettings.Zone: c.zone.String(), shopsettings.Returns: c.returns.String(),
		shopsettings.Colour: c.look.Colour, shopsettings.EmbedIn: strings.Join(c.embedIn, "\n"),
		shopsettings.Contact: texts.In("", nil).T(shopsettings.Contact), shopsettings.Imprint: texts.In("", nil).T(shopsettings.Imprint),
	}
	if c.zone == time.Local {
		delete(values, shopsettings.Zone)
	}
	if c.from == noSender {
		delete(values, shopsettings.Sender)
	}
	if server, err := mailer.Dial(c.mailServer); err == nil {
		values[shopsettings.MailHost] = server.String()
	}
	if c.provider != nil {
		values[shopsettings.Payments] = shopsettings.Online
	}
	for lang := range texts {
		for _, key := range shopsettings.LegalTexts {
			values[shopsettings.TextName(key, lang)] = texts[lang][key]
		}
	}
	return values
}

// usualChoices returns the choices of a shop whose staff have saved nothing.
func (c *config) usualChoices(texts i18n.Texts) *choices {
	return &choices{
		name: c.name, from: c.from, mailServer: c.mailServer, zone: c.zone, returns: c.returns, look: c.look,
		embedIn: c.embedIn, texts: texts, provider: c.provider, former: c.former,
	}
}

// choose reads what staff have saved, and puts it in place of the defaults.
func (c *config) choose(ctx context.Context, db store.Querier, keys *store.Keys, texts i18n.Texts) (*choices, error) {
	saved, err := shopsettings.Read(ctx, db, keys, c.sources(texts))
	if err != nil {
		return nil, err
	}
	ch := c.usualChoices(saved.Texts(texts))
	for name, value := range saved.Values {
		if err := ch.set(name, value); err != nil {
			return nil, fmt.Errorf("the saved setting %s: %w", name, err)
		}
	}
	ch.mailServer, ch.isClosed = cmp.Or(ch.mailServer, shopsettings.MailServer(saved)), saved.IsClosed()
	if key, webhookSecret := shopsettings.StripeKeys(saved); key != "" && c.secretsFile == "" {
		if account := c.payments.stripe(key, webhookSecret); ch.provider == nil {
			ch.provider, ch.account = account, account
		} else if ch.providers().Named(account.Name()) == nil { // a flag has chosen another provider
			ch.former, ch.account = append(slices.Clip(ch.former), account), account
		}
	}
	ch.isOffline = ch.isOffline || ch.provider == nil && c.secretsFile != ""
	return ch, nil
}

// keepAccount goes on with an earlier client that has the same keys, since it knows the pace that Stripe allows.
func (ch *choices) keepAccount(known *stripe.Client) {
	switch a := ch.account; {
	case a == nil || known == nil || a.Secret != known.Secret || a.WebhookSecret != known.WebhookSecret:
	case ch.provider == a:
		ch.provider, ch.account = known, known
	default:
		ch.former[len(ch.former)-1], ch.account = known, known
	}
}

func (ch *choices) set(name, value string) (err error) {
	if value == "" {
		return nil
	}
	switch name {
	case shopsettings.Name:
		ch.name = value
	case shopsettings.Sender:
		ch.from = value
	case shopsettings.Zone:
		ch.zone, err = time.LoadLocation(value)
	case shopsettings.FirstZone:
		ch.firstZone, _ = time.LoadLocation(value) // nil = this machine does not know it
	case shopsettings.Returns:
		ch.returns, err = time.ParseDuration(value)
	case shopsettings.Colour:
		ch.look.Colour = value
	case shopsettings.Logo:
		file, err := base64.StdEncoding.DecodeString(value)
		return cmp.Or(err, ch.look.SetLogo(file))
	case shopsettings.EmbedIn:
		ch.embedIn = strings.Fields(value)
	case shopsettings.Payments:
		ch.isOffline = value == shopsettings.Offline
	}
	return err
}

// providers returns all providers whose keys are set.
func (ch *choices) providers() pay.Providers {
	return (&sale.Sale{Pay: ch.provider, Former: ch.former}).Providers()
}
