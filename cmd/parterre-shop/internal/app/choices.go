package app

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

// Choices are the settings that staff can change while a shop runs.
type Choices struct {
	Name, From string
	MailServer string // "" = none
	zone       *time.Location
	firstZone  *time.Location // see shopsettings.FirstZone; nil = zone
	returns    time.Duration
	look       site.Look
	embedIn    []string
	texts      i18n.Texts
	Provider   pay.Provider // nil = none
	former     pay.Providers
	account    *stripe.Client // of the page Payments: provider, or the last of former; nil = none
	IsOffline  bool
	isClosed   bool

	noAttachments bool
}

// give notes the flag, variable or file that has set a flag or a variable. The first source counts.
func (c *Config) give(name, source string) {
	if c.Given == nil {
		c.Given = shopsettings.Sources{}
	}
	c.Given[name] = cmp.Or(c.Given[name], source)
}

// sources returns the source of each setting that no page can change. texts are those of --texts.
func (c *Config) sources(texts i18n.Texts) shopsettings.Sources {
	all := shopsettings.Sources{shopsettings.MailHost: c.secretsFile, shopsettings.Payments: c.secretsFile}
	maps.Copy(all, c.Given)
	if c.MailServer != "" {
		all[shopsettings.MailHost] = cmp.Or(c.Given[MailVariable], MailVariable)
	}
	for _, setup := range Providers {
		if c.Provider != nil && c.Provider.Name() == setup.Name {
			all[shopsettings.Payments] = cmp.Or(c.Given[setup.Secrets[0].Name], setup.Secrets[0].Name)
		}
	}
	for key, text := range texts[i18n.Languages[0]] {
		if text != "" && i18n.IsOwn(key) {
			all[key] = filepath.Join(c.Texts, "*", key+".txt")
		}
	}
	return all
}

// usualValues returns what the pages show of flags and files, or of their defaults.
func (c *Config) usualValues(texts i18n.Texts) shopsettings.Values {
	values := shopsettings.Values{
		shopsettings.Name: c.Name, shopsettings.Sender: c.From, shopsettings.Zone: c.Zone.String(),
		shopsettings.Returns: c.Returns.String(),
		shopsettings.Colour:  c.Look.Colour, shopsettings.EmbedIn: strings.Join(c.EmbedIn, "\n"),
		shopsettings.Contact: texts.In("", nil).T(shopsettings.Contact),
		shopsettings.Imprint: texts.In("", nil).T(shopsettings.Imprint),
	}
	if c.Zone == time.Local {
		delete(values, shopsettings.Zone)
	}
	if c.From == NoSender {
		delete(values, shopsettings.Sender)
	}
	if server, err := mailer.Dial(c.MailServer); err == nil {
		values[shopsettings.MailHost] = server.String()
	}
	if c.Provider != nil {
		values[shopsettings.Payments] = shopsettings.Online
	}
	for lang := range texts {
		for _, key := range shopsettings.LegalTexts {
			values[shopsettings.TextName(key, lang)] = texts[lang][key]
		}
	}
	return values
}

// UsualChoices returns the choices of a shop whose staff have saved nothing.
func (c *Config) UsualChoices(texts i18n.Texts) *Choices {
	return &Choices{
		Name: c.Name, From: c.From, MailServer: c.MailServer, zone: c.Zone, returns: c.Returns, look: c.Look,
		embedIn: c.EmbedIn, texts: texts, Provider: c.Provider, former: c.former,
	}
}

// Choose reads what staff have saved, and puts it in place of the defaults.
func (c *Config) Choose(ctx context.Context, db store.Querier, keys *store.Keys, texts i18n.Texts) (*Choices, error) {
	saved, err := shopsettings.Read(ctx, db, keys, c.sources(texts))
	if err != nil {
		return nil, err
	}
	ch := c.UsualChoices(saved.Texts(texts))
	for name, value := range saved.Values {
		if err := ch.set(name, value); err != nil {
			return nil, fmt.Errorf("the saved setting %s: %w", name, err)
		}
	}
	ch.MailServer, ch.isClosed = cmp.Or(ch.MailServer, shopsettings.MailServer(saved)), saved.IsClosed()
	if key, webhookSecret := shopsettings.StripeKeys(saved); key != "" && c.secretsFile == "" {
		if account := c.Payments.Stripe(key, webhookSecret); ch.Provider == nil {
			ch.Provider, ch.account = account, account
		} else if ch.Providers().Named(account.Name()) == nil { // a flag has chosen another provider
			ch.former, ch.account = append(slices.Clip(ch.former), account), account
		}
	}
	ch.IsOffline = ch.IsOffline || ch.Provider == nil && c.secretsFile != ""
	return ch, nil
}

// keepAccount goes on with an earlier client that has the same keys, since it knows the pace that Stripe allows.
func (ch *Choices) keepAccount(known *stripe.Client) {
	switch a := ch.account; {
	case a == nil || known == nil || a.Secret != known.Secret || a.WebhookSecret != known.WebhookSecret:
	case ch.Provider == a:
		ch.Provider, ch.account = known, known
	default:
		ch.former[len(ch.former)-1], ch.account = known, known
	}
}

func (ch *Choices) set(name, value string) (err error) {
	if value == "" {
		return nil
	}
	switch name {
	case shopsettings.Name:
		ch.Name = value
	case shopsettings.Sender:
		ch.From = value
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
	case shopsettings.Attachments:
		ch.noAttachments = value == shopsettings.Links
	case shopsettings.Payments:
		ch.IsOffline = value == shopsettings.Offline
	}
	return err
}

// Providers returns all providers whose keys are set.
func (ch *Choices) Providers() pay.Providers {
	return (&sale.Sale{Pay: ch.Provider, Former: ch.former}).Providers()
}
