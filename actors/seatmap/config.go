package seatmap

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/feature"
)

// This file has an event's settings, their checks, and the operation that changes them. It ends with Stock and onSale,
// which say what is on sale under these settings.

// SaleState is the state into which the organiser has put the sale. Numbers are stored in logs and snapshots: never
// renumber.
type SaleState uint8

// The sale states.
const (
	SaleDraft  SaleState = 1 // nothing can be held
	SaleOn     SaleState = 2 // places can be held within the sale's window
	SalePaused SaleState = 3 // no new holds; existing holds can be paid for and released
	SaleClosed SaleState = 4 // like paused, but permanent
	// SaleCancelled: the event does not take place. All holds have ended; orders stay, and can only be cancelled.
	SaleCancelled SaleState = 5
)

// OrphanRule says what happens when a choice leaves a single free seat between taken ones.
type OrphanRule uint8

// The orphan rules.
const (
	OrphansAllow  OrphanRule = 1
	OrphansAvoid  OrphanRule = 2 // best available prefers to leave none
	OrphansRefuse OrphanRule = 3 // a choice that leaves a single is refused if another choice existed
)

// BuyerRule says whether holds and sales must name a buyer.
type BuyerRule uint8

// The buyer rules.
const (
	// BuyersUnsaid: no buyer is required. Only events from before feature.BuyerRule have it; a later event without a
	// rule gets BuyersByLimit.
	BuyersUnsaid   BuyerRule = 0
	BuyersOptional BuyerRule = 1
	BuyersRequired BuyerRule = 2
	BuyersByLimit  BuyerRule = 3 // required while there is a limit per buyer, which would otherwise have no effect
)

// BuyerRequired reports whether holds and sales must name a buyer now.
func (c *Config) BuyerRequired() bool {
	return c.Buyers == BuyersRequired || (c.Buyers == BuyersByLimit && c.PlacesPerBuyer > 0)
}

// buyerReason returns why the buyer of a hold or sale that needs a buyer is invalid, or "".
func buyerReason(buyer string) string {
	switch {
	case buyer == "":
		return "is required by the event"
	case strings.TrimSpace(buyer) != buyer:
		return "must not begin or end with a space: with one it is another buyer"
	}
	return ""
}

// Limits of an event's settings. Values outside are CodeInvalid.
const (
	MaxHoldTTLSeconds   = 86_400
	MaxHoldExtensions   = 100
	MaxPlacesPerHold    = 1_000
	MaxPlacesPerBuyer   = 1_000_000
	MaxNameChars        = 256 // of at most four bytes each, here and below
	MaxNameBytes        = 4 * MaxNameChars
	MaxBuyerChars       = 128
	MaxBuyerBytes       = 4 * MaxBuyerChars
	MaxReferenceChars   = 128
	MaxReferenceBytes   = 4 * MaxReferenceChars
	MaxCallerBytes      = 256
	MaxGateBytes        = 4 * 64
	MaxTimeZoneBytes    = 64
	MaxPriceMinorUnits  = 1_000_000_000_000
	MaxCategories       = 4_096
	DefaultHoldTTL      = 480
	DefaultExtensions   = 1
	DefaultPlacesInHold = 8
)

// Config is an event's settings.
type Config struct {
	Name             string
	StartsAtMillis   int64 // Unix milliseconds; 0 = not set
	Currency         string
	Prices           []CategoryPrice // one for each category of the chart, in any order; none = everything is free of charge
	State            SaleState
	SaleOpensMillis  int64 // log time, Unix milliseconds; 0 = no bound
	SaleClosesMillis int64
	HoldTTLSeconds   int32
	HoldExtensions   int32
	PlacesPerHold    int32
	PlacesPerBuyer   int32 // 0 = no limit
	Orphans          OrphanRule
	Buyers           BuyerRule
	TicketTypes      []TicketType // none = all tickets are alike
	Fees             []Fee
	DoorsOpenMillis  int64  // no check-in before this time; 0 = at any time
	TimeZone         string // IANA name, for display only; "" = not set
	// LivePrices makes a place cost the price in force when it joins a hold, and lets seats move to other categories.
	// It cannot be switched off.
	LivePrices bool
}

// CategoryPrice is the price of one place of a category, in minor units.
type CategoryPrice struct {
	Category string
	Price    int64
}

// ConfigField is one setting in a ConfigPatch's set.
type ConfigField uint32

// The settings that can be changed. Numbers are stored in logs: never renumber.
const (
	FieldName ConfigField = 1 << iota
	FieldStartsAt
	FieldPrices
	FieldState
	FieldSaleOpens
	FieldSaleCloses
	FieldHoldTTL
	FieldHoldExtensions
	FieldPlacesPerHold
	FieldPlacesPerBuyer
	FieldOrphans
	FieldBuyers
	FieldTicketTypes
	FieldFees
	FieldDoorsOpen
	FieldCurrency
	FieldTimeZone
	FieldLivePrices
)

// IsRunning reports whether a sale has begun and not ended: it is on, or paused.
func (s SaleState) IsRunning() bool { return s == SaleOn || s == SalePaused }

// ConfigPatch changes the settings that Set names to Config's values. The currency can change only until the first
// hold, since a change would alter the prices that holders were promised.
type ConfigPatch struct {
	Set    ConfigField
	Config Config
}

// DefaultConfig returns the default settings of an event: a draft, free of charge.
func DefaultConfig() Config {
	return Config{
		State: SaleDraft, HoldTTLSeconds: DefaultHoldTTL, HoldExtensions: DefaultExtensions,
		PlacesPerHold: DefaultPlacesInHold, Orphans: OrphansAvoid,
	}
}

// check finds the first setting that breaks a rule.
func (c *Config) check(plan *Plan) *ConfigError {
	for _, rule := range []struct {
		field  string
		ok     bool
		reason string
	}{
		{"name", FitsChars(c.Name, MaxNameChars), "at most 256 characters"},
		{"starts_at", c.StartsAtMillis >= 0, "must not be before 1970"},
		{"currency", isCurrencyOrEmpty(c.Currency), "want an ISO 4217 code of three capitals"},
		{"state", c.State >= SaleDraft && c.State <= SaleCancelled, "want draft, on_sale, paused, closed or cancelled"},
		{"sale_opens_at", c.SaleOpensMillis >= 0, "must not be before 1970"},
		{"sale_closes_at", c.SaleClosesMillis >= 0, "must not be before 1970"},
		{"sale_closes_at", c.SaleClosesMillis == 0 || c.SaleClosesMillis > c.SaleOpensMillis, "must be after sale_opens_at"},
		{"doors_open_at", c.DoorsOpenMillis >= 0, "must not be before 1970"},
		{"time_zone", len(c.TimeZone) <= MaxTimeZoneBytes, "at most 64 characters"},
		{"hold_ttl_seconds", c.HoldTTLSeconds >= 1 && c.HoldTTLSeconds <= MaxHoldTTLSeconds, "want 1 to 86400"},
		{"hold_extensions", c.HoldExtensions >= 0 && c.HoldExtensions <= MaxHoldExtensions, "want 0 to 100"},
		{"max_places_per_hold", c.PlacesPerHold >= 1 && c.PlacesPerHold <= MaxPlacesPerHold, "want 1 to 1000"},
		{"max_places_per_buyer", c.PlacesPerBuyer >= 0 && c.PlacesPerBuyer <= MaxPlacesPerBuyer, "want 0 to 1000000"},
		{"orphans", c.Orphans >= OrphansAllow && c.Orphans <= OrphansRefuse, "want allow, avoid or refuse"},
		{"buyer_required", c.Buyers <= BuyersByLimit, "want true or false"},
	} {
		if !rule.ok {
			return &ConfigError{Field: rule.field, Reason: rule.reason}
		}
	}

	const complete = true
	if e := checkPrices(plan, c.Prices, complete); e != nil {
		return e
	}
	return c.checkTypes(plan)
}

// isCurrencyOrEmpty reports whether s is empty or has the form of an ISO 4217 code.
func isCurrencyOrEmpty(s string) bool {
	if s == "" {
		return true
	}
	return len(s) == 3 && strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}

const wantPrice = "want 0 to 1000000000000 minor units"

// checkPrices checks that no category has two prices. If complete is set, a list that is not empty must cover all
// categories.
func checkPrices(plan *Plan, prices []CategoryPrice, complete bool) *ConfigError {
	known := make(map[string]bool, len(plan.categories))
	for _, category := range plan.categories {
		known[category.Key] = true
	}

	priced := make(map[string]bool, len(prices))
	for _, p := range prices {
		reason := ""
		switch {
		case !known[p.Category]:
			reason = "the chart has no such category"
		case priced[p.Category]:
			reason = "named twice"
		case p.Price < 0 || p.Price > MaxPriceMinorUnits:
			reason = wantPrice
		}
		if reason != "" {
			return &ConfigError{Field: "prices." + p.Category, Reason: reason}
		}
		priced[p.Category] = true
	}

	for _, category := range plan.categories {
		if complete && len(priced) > 0 && !priced[category.Key] {
			return &ConfigError{Field: "prices." + category.Key, Reason: ReasonMissingPrice}
		}
	}
	return nil
}

// mergePrices returns the named prices, and the old prices of all other categories. An empty list stays empty: it makes
// everything free of charge.
func mergePrices(named, old []CategoryPrice) []CategoryPrice {
	// A checked list of old prices is empty or complete. So a valid list that is as long lacks nothing that old has.
	if len(named) == 0 || len(named) >= len(old) {
		return named
	}

	isNamed := make(map[string]bool, len(named))
	for _, p := range named {
		isNamed[p.Category] = true
	}
	others := slices.DeleteFunc(slices.Clone(old), func(p CategoryPrice) bool { return isNamed[p.Category] })
	return slices.Concat(named, others)
}

// inOrder copies prices into the chart's order of categories.
func inOrder(plan *Plan, prices []CategoryPrice) (ordered []CategoryPrice) {
	if len(prices) == 0 {
		return nil
	}

	price := make(map[string]int64, len(prices))
	for _, p := range prices {
		price[p.Category] = p.Price
	}

	for _, category := range plan.categories {
		if amount, named := price[category.Key]; named {
			ordered = append(ordered, CategoryPrice{Category: category.Key, Price: amount})
		}
	}
	return ordered
}

// own returns a deep copy of c with its prices in the chart's order of categories, so that equivalent settings are
// equal.
func (c *Config) own(plan *Plan) *Config {
	kept := *c
	kept.Name = strings.Clone(c.Name)
	kept.Currency = strings.Clone(c.Currency)
	kept.TimeZone = strings.Clone(c.TimeZone)
	kept.Prices = inOrder(plan, c.Prices)
	kept.TicketTypes, kept.Fees = c.ownTypes(plan)
	return &kept
}

// equal reports whether two settings are the same. Both must come from own. It compares most fields through element,
// their hash. That hash leaves out LivePrices, ticket types and fees, which are compared directly, as are the prices.
func (c *Config) equal(d *Config) bool {
	a, b := *c, *d
	a.Prices, b.Prices = nil, nil
	return a.element() == b.element() && a.Name == b.Name && a.LivePrices == b.LivePrices && c.costsLike(d)
}

// Unpriced reports whether the event is on sale without prices. Everything is then free, which may be an oversight.
func (c *Config) Unpriced() bool { return c.State == SaleOn && len(c.Prices) == 0 }

// costsLike reports whether c and d have the same prices, fees and ticket types.
func (c *Config) costsLike(d *Config) bool {
	return slices.Equal(c.Prices, d.Prices) && slices.Equal(c.Fees, d.Fees) &&
		slices.EqualFunc(c.TicketTypes, d.TicketTypes, sameType)
}

// patched returns c with the settings that patch names, or nil if patch names an unknown setting.
func (c *Config) patched(patch *ConfigPatch) *Config {
	next := *c
	from := &patch.Config
	known := ConfigField(0)
	set := func(field ConfigField, change func()) {
		known |= field
		if patch.Set&field != 0 {
			change()
		}
	}

	set(FieldName, func() { next.Name = from.Name })
	set(FieldStartsAt, func() { next.StartsAtMillis = from.StartsAtMillis })
	set(FieldPrices, func() { next.Prices = from.Prices })
	set(FieldState, func() { next.State = from.State })
	set(FieldSaleOpens, func() { next.SaleOpensMillis = from.SaleOpensMillis })
	set(FieldSaleCloses, func() { next.SaleClosesMillis = from.SaleClosesMillis })
	set(FieldHoldTTL, func() { next.HoldTTLSeconds = from.HoldTTLSeconds })
	set(FieldHoldExtensions, func() { next.HoldExtensions = from.HoldExtensions })
	set(FieldPlacesPerHold, func() { next.PlacesPerHold = from.PlacesPerHold })
	set(FieldPlacesPerBuyer, func() { next.PlacesPerBuyer = from.PlacesPerBuyer })
	set(FieldOrphans, func() { next.Orphans = from.Orphans })
	set(FieldBuyers, func() { next.Buyers = from.Buyers })
	set(FieldTicketTypes, func() { next.TicketTypes = from.TicketTypes })
	set(FieldFees, func() { next.Fees = from.Fees })
	set(FieldDoorsOpen, func() { next.DoorsOpenMillis = from.DoorsOpenMillis })
	set(FieldCurrency, func() { next.Currency = from.Currency })
	set(FieldTimeZone, func() { next.TimeZone = from.TimeZone })
	set(FieldLivePrices, func() { next.LivePrices = from.LivePrices })

	if patch.Set&^known != 0 {
		return nil
	}
	return &next
}

// configure decides OpConfigure: it changes settings. New prices count for holds that are made from now on.
func (m *Map) configure(d *decision) Code {
	if d.req.Patch == nil {
		return d.invalid("patch", "nothing is said about what to change")
	}
	next := m.config.patched(d.req.Patch)
	if next == nil {
		return d.invalid("patch", "names a setting that this version does not know")
	}

	// Since this level a patch may name the prices of only some categories.
	if m.level >= feature.LivePrices {
		next.Prices = mergePrices(next.Prices, m.config.Prices)
	}
	if e := next.check(m.plan); e != nil {
		return d.invalid(e.Field, e.Reason)
	}

	if code := d.checkVersion(m.SettingsVersion()); code != CodeOK {
		return code
	}
	if d.req.boxOffice().IfRunning && !m.config.State.IsRunning() {
		return d.refuse(CodeVersionChanged, "The event is neither on sale nor paused any more.")
	}

	kept := next.own(m.plan)
	if kept.equal(m.config) {
		return CodeOK // nothing changes, so the version stays
	}

	// holds.high counts the records that were ever given out.
	everHeld := m.holds.high > 0
	if kept.Currency != m.config.Currency && everHeld {
		return d.invalid("currency", "something was held already: make another event")
	}
	if m.level >= feature.KeptCategories {
		d.warnings = m.priceWarnings(m.config, kept)
	}

	// reprice changes the state unless it refuses, so it must be the last step that can refuse.
	if code := m.reprice(d, kept); code != CodeOK {
		return code
	}

	if kept.State == SaleCancelled {
		m.expireAll(d.now)
	}

	// Replace the settings' element in the state hash, and raise their version.
	m.sum += kept.element() - m.config.element()
	m.config = kept
	m.countConfigured()
	d.changed = true
	return CodeOK
}

// Stock counts the places of the named allotments, or the open places (those in no allotment) if names is empty. The
// free places of an allotment count only while it is on sale. Stock also reports whether any of them is on sale, and
// when a sale next opens or closes (0 = never, with the current settings).
func (m *Map) Stock(nowMillis int64, names []string) (c Counts, on bool, nextChangeMillis int64) {
	if len(names) == 0 {
		on, nextChangeMillis = m.onSale(nowMillis, openPlaces)
		return m.Counts(), on, nextChangeMillis
	}

	var named, selling allotmentSet
	for _, name := range names {
		in, ok := m.allotments.find(name)
		if !ok {
			continue
		}
		named.add(in)
		open, changeMillis := m.onSale(nowMillis, in)
		if open {
			selling.add(in)
		}
		on = on || open
		if changeMillis != 0 && (nextChangeMillis == 0 || changeMillis < nextChangeMillis) {
			nextChangeMillis = changeMillis
		}
	}

	a := m.allotments
	if a == nil { // there are open places and blocked ones only
		all := m.Counts()
		if named.has(openPlaces) {
			c.Held = all.Held
			c.Sold = all.Sold
		}
		if selling.has(openPlaces) {
			c.Free += all.Free
		}
		if selling.has(blockedPlaces) {
			c.Free += all.Blocked
		}
		return c, on, nextChangeMillis
	}

	// in is an allotment's number. idle is the status of its places without an owner: free once the allotment is
	// released to everybody, else blocked. takes is like has, but counts a released allotment among the open places.
	for in := range a.list {
		counts := a.counts[in].counts()
		idle := a.idle(uint8(in))
		if named.takes(idle, uint8(in)) {
			c.Held += counts.Held
			c.Sold += counts.Sold
		}
		if selling.takes(idle, uint8(in)) {
			c.Free += counts.Free + counts.Blocked
		}
	}
	return c, on, nextChangeMillis
}

// onSale reports whether the sale's state and opening times put the allotment of that number on sale, and when that
// next changes (0 = never).
func (m *Map) onSale(nowMillis int64, in uint8) (on bool, nextChangeMillis int64) {
	c := m.config
	opens := m.opensMillis(in)
	switch {
	case c.State >= SaleClosed: // closed or cancelled
		return false, 0
	case nowMillis < opens:
		return false, opens
	case c.State != SaleOn, c.SaleClosesMillis != 0 && nowMillis >= c.SaleClosesMillis:
		return false, 0
	}
	return true, c.SaleClosesMillis
}
