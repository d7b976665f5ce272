package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/support"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/safeurl"
)

// probes returns a probe for each service that the settings name. wrong is the error that the settings gave, if any.
func (c *checkup) probes(ctx context.Context, wrong error) []probe {
	ch, unread := c.readChoices(ctx)
	c.Name, c.From, c.MailServer = ch.Name, ch.From, ch.MailServer
	all := []probe{{"settings", func(context.Context) (string, error) {
		_, err := i18n.Load(c.Texts)
		return "flags, variables and files can be read", errors.Join(wrong, c.Check(), err, unread)
	}}}
	if c.Core != nil {
		for i := range c.Core.Endpoints() {
			all = append(all, probe{"node", func(ctx context.Context) (string, error) { return probeNode(ctx, c.Core.At(i)) }})
		}
		all = append(all, probe{"key", c.probeKey}, probe{"access", c.probeAccess}, probe{"records", c.probeRecords})
	}
	all = append(all, probe{"database", c.probeDatabase})
	if store.IsPostgres(c.Database) || c.BackupDatabase != "" {
		all = append(all, probe{"backup", c.probeBackup})
	}
	all = append(all, probe{"address", c.probeAddress})
	for _, p := range ch.Providers() {
		all = append(all, probe{p.Name(), c.probeProvider(p)})
	}
	if ch.Provider == nil && !ch.IsOffline {
		all = append(all, probe{"payments", lacking("connect Stripe under Settings, Payments, or choose no online payment")})
	}
	all = append(all, c.mailProbes()...)
	for _, optional := range []struct {
		isSet bool
		probe
	}{
		{c.Staff.Issuer != "", probe{"staff's sign-in", c.probeSignIn(c.Staff, "/staff/sign-in/back")}},
		{c.Members.Issuer != "", probe{"members' sign-in", c.probeSignIn(c.Members, "/members/back")}},
		{c.Wallets.Apple != nil, probe{"Apple Wallet", c.probeApple}},
		{c.Wallets.Google != nil, probe{"Google Wallet", cannotTry("the key can be read; add a pass on a phone")}},
		{c.Beacon.URL != "", probe{"beacon", c.Beacon.Probe}},
		{c.HelpDesk != nil, probe{"help desk", c.probeHelpDesk}},
		{len(c.Analytics) > 0, probe{"analytics", cannotTry("buy a ticket without a test key, and look for it in the live report")}},
	} {
		if optional.isSet {
			all = append(all, optional.probe)
		}
	}
	return all
}

// readChoices reads the settings of the staff's pages. Without them it returns those of the flags.
func (c *checkup) readChoices(ctx context.Context) (ch *app.Choices, err error) {
	ctx, cancel := context.WithTimeout(ctx, nodeLimit)
	defer cancel()
	// probeDatabase reports why keys or database cannot be read.
	if keys, failed := store.ReadKeys(c.Keys); failed == nil {
		_ = store.Peek(ctx, c.Database, keys, "settings.name", func(db store.Querier) {
			ch, err = c.Choose(ctx, db, keys, nil)
		})
	}
	return cmp.Or(ch, c.UsualChoices(nil)), err
}

func lacking(what string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return "", errors.New(what) }
}

func cannotTry(why string) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return "", untried(why) }
}

// nodeLimit ends the client's repeated tries sooner than other probes end.
const nodeLimit = 8 * time.Second

func probeNode(ctx context.Context, node *client.Client) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeLimit)
	defer cancel()
	name := safeurl.Origin(node.Endpoints()[0])
	ready, err := node.Ready(ctx)
	if err != nil {
		return "", fmt.Errorf("%s does not answer (%w): start it, or correct --endpoints and --ca", name, err)
	}
	if ready.Status != "ready" {
		return "", fmt.Errorf("%s is not ready: `parterre status` says why", name)
	}
	return name + " is ready", nil
}

// soon is how long before its end a key or a certificate has to be replaced.
const soon = 30 * 24 * time.Hour

func (c *checkup) probeKey(ctx context.Context) (string, error) {
	const howTo = "make one with `" + catalog.MakeKey + "`, and put it into " + cli.KeyVariable
	ctx, cancel := context.WithTimeout(ctx, nodeLimit)
	defer cancel()
	me, err := c.Core.Me(ctx)
	if client.CodeOf(err) == client.CodeKeyRequired {
		if _, err = c.Core.Access(ctx); err == nil {
			return "no key is set, and the cluster needs no key", nil
		}
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return "", untried("no node answers")
	case client.CodeOf(err) == client.CodeKeyUnknown:
		return "", fmt.Errorf("%w: the node may be empty or not restored (see docs/how-to/shop/recover.md). "+
			"If it only lacks the key, %s", err, howTo)
	case err != nil:
		return "", fmt.Errorf("%w: %s", err, howTo)
	case !slices.Contains(me.Roles, "seller") && !slices.Contains(me.Roles, "box_office"):
		return "", fmt.Errorf("%s lacks the role seller: %s", me.Key, howTo)
	case me.ExpiresAt != nil && time.Until(*me.ExpiresAt) < soon:
		return "", fmt.Errorf("%s ends on %s: %s", me.Key, me.ExpiresAt.Format(time.DateOnly), howTo)
	}
	if !catalog.MayOverride(me) {
		return me.Key + " may sell, but many features, such as promo codes, waiting lists, ballots, reservations and " +
			"the recovery after a restore of the cluster, need another key: " + howTo, nil
	}
	return me.Key + " may sell", nil
}

// probeAccess asks each node without a key, since only an operator's key may read the mode.
func (c *checkup) probeAccess(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeLimit)
	defer cancel()
	for i, endpoint := range c.Core.Endpoints() {
		name := safeurl.Origin(endpoint)
		stranger := c.Core.At(i).As("")
		if told, err := stranger.Access(ctx); err == nil && told.NodeMode == "on" { // this machine needs no key yet
			continue
		}
		if _, err := stranger.Charts(ctx, client.Page{Limit: 1}); err == nil {
			return "", fmt.Errorf("access is warn or off at %s, so anybody who reaches it can sell and cancel: "+
				"run `parterre access on`, and start the node without --auth", name)
		} else if client.CodeOf(err) != client.CodeKeyRequired {
			return "", untried(name + " does not answer")
		}
	}
	return "the nodes refuse strangers", nil
}

func (c *checkup) probeConfinement(ctx context.Context) (string, error) {
	err := c.Confine(ctx)
	return "the key is for " + strings.Join(c.Events, ", ") + " only", err
}

func (c *checkup) probeDatabase(ctx context.Context) (string, error) {
	keys, err := store.ReadKeys(c.Keys)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("--keys: %w", err)
	}
	isUsed, err := store.Probe(ctx, c.Database, keys)
	err = adviseOnDamage(err)
	if isUsed {
		return "it answers, and belongs to " + c.Keys, err
	}
	if err == nil && keys == nil {
		err = store.ProbeNewFile(c.Keys)
	}
	return "it is new: serve makes its tables", err
}

// probeAddress asks for a page as a buyer would, so through the proxy.
func (c *checkup) probeAddress(ctx context.Context) (string, error) {
	var manifest struct{ Name *string }
	err := (&jsonapi.Request{Method: http.MethodGet, URL: c.Address("/shop.webmanifest"), Answer: &manifest}).Do(ctx)
	_, isNoJSON := errors.AsType[*json.SyntaxError](err)
	if isNoJSON || err == nil && manifest.Name == nil {
		err = errors.New("another site answers")
	}
	if refusal, is := errors.AsType[*jsonapi.Refusal](err); is {
		err = fmt.Errorf("it answered %d", refusal.Status)
	}
	switch {
	case err != nil:
		return "", untried(fmt.Sprintf("no shop answers at %s (%v): check again while it runs", c.URL, err))
	case !c.Clients().IsSetUp() && strings.HasPrefix(c.URL, "https:"):
		return "", errors.New("one buyer can hold every place, and block promo codes: " +
			"name your proxies with --trusted-proxies, or their header for addresses with --address-header")
	}
	return "the shop answers at " + c.URL, nil
}

// currencies returns the currency of each coming event. probeNode and probeKey report why events cannot be read.
func (c *checkup) currencies(ctx context.Context) (currencies []string) {
	if c.Core == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, nodeLimit)
	defer cancel()
	events, _ := (&catalog.Catalog{}).NotPast(ctx, c.Core)
	for _, e := range events {
		if e.Currency != "" && !e.IsCancelled() {
			currencies = append(currencies, e.Currency)
		}
	}
	return currencies
}

func (c *checkup) probeProvider(p pay.Provider) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		found, err := p.Check(ctx, pay.Shop{URL: c.Address(""), Currencies: c.currencies(ctx)})
		if errors.Is(err, pay.ErrNoKeys) {
			return found, untried(err.Error())
		}
		if c.NoProviderFees {
			return found, err
		}
		if failed := payouts.Check(ctx, p); errors.Is(failed, pay.ErrRefused) || failed != nil && err == nil {
			err = errors.Join(err, fmt.Errorf("fees and payouts cannot be booked: %s, or set --no-provider-fees",
				pay.Reason(failed)))
		}
		return found, err
	}
}

func (c *checkup) probeSignIn(p app.SignInFlags, back string) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		err := c.SignIn(p, nil, back).Check(ctx, c.Address(back))
		if errors.Is(err, oidc.ErrClient) {
			return "", fmt.Errorf("%s does not know the client %s with this secret: copy both again", p.Issuer, p.Client)
		}
		if err != nil {
			return "", fmt.Errorf("%s is not a working provider (%.200w): give the issuer as its tokens name it", p.Issuer, err)
		}
		return p.Issuer + " answers; sign in once to see that it knows " + p.Client + " and " + c.Address(back), nil
	}
}

func (c *checkup) probeApple(context.Context) (string, error) {
	end := c.Wallets.Apple.ExpiresAt()
	if time.Until(end) < soon {
		return "", fmt.Errorf("a certificate ends on %s: get a new one from Apple", end.Format(time.DateOnly))
	}
	return "passes can be signed until " + end.Format(time.DateOnly), nil
}

func (c *checkup) probeHelpDesk(ctx context.Context) (string, error) {
	if err := (&support.HelpDesk{Account: *c.HelpDesk}).Check(ctx); err != nil {
		return "", fmt.Errorf("%s: %w: correct %s", c.HelpDesk.URL, err, app.HelpDeskVariable)
	}
	return c.HelpDesk.URL + " knows the shop; its webhook must go to " + c.Address("/staff/help-desk"), nil
}

// probeRecords checks that the cluster can keep the records from which a database is recovered.
func (c *checkup) probeRecords(ctx context.Context) (string, error) {
	const needed, found = 5, "the cluster keeps a record of each purchase"
	ctx, cancel := context.WithTimeout(ctx, nodeLimit)
	defer cancel()
	if isNewer, _ := c.Core.MayWaiveOrderFees(ctx); isNewer {
		return found, nil
	}
	const unknown = untried("`parterre status` must show feature level 5 or higher")
	if me, err := c.Core.Me(ctx); err == nil && !slices.Contains(me.Roles, "operator") {
		return "", unknown
	}
	status, err := c.Core.Cluster(ctx)
	if err != nil {
		return "", unknown
	}
	if status.FeatureLevel < needed {
		return "", fmt.Errorf("at feature level %d the cluster keeps no records, so a database from a backup could not "+
			"be repaired: upgrade all nodes", status.FeatureLevel)
	}
	return found, nil
}
