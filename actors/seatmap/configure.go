package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// This file decides OpConfigure, which changes some of an event's settings (config.go).

// ConfigPatch changes the settings that Set names to Config's values. The currency can change only until the first
// hold, since a change would alter the prices that holders were promised.
type ConfigPatch struct {
	Set    ConfigField
	Config Config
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
	FieldOffers
)

// configure decides OpConfigure: it changes settings. New prices count for holds that are made from now on.
func (m *Map) configure(d *decision) Code {
	next, code := m.patchedConfig(d)
	if code != CodeOK {
		return code
	}
	if code := d.checkVersion(m.SettingsVersion()); code != CodeOK {
		return code
	}
	if d.req.boxOffice().IfRunning && !m.config.State.IsRunning() {
		return d.refuse(CodeVersionChanged, "The event is neither on sale nor paused any more.")
	}
	if next.equal(m.config) {
		return CodeOK // nothing changes, so the version stays
	}

	if m.revivesUnawares(d.req, next.State) {
		return d.invalid("state", cancelledReason)
	}
	if code := m.checkOffersBeforeSale(d, next); code != CodeOK {
		return code
	}

	everHeld := m.holds.high > 0
	if next.Currency != m.config.Currency && everHeld {
		return d.invalid("currency", "something was held already: make another event")
	}
	if m.level >= feature.KeptCategories {
		d.warnings = m.priceWarnings(m.config, next)
	}

	// reprice changes the state unless it refuses, so it must be the last step that can refuse.
	if code := m.reprice(d, next); code != CodeOK {
		return code
	}
	if next.State == SaleCancelled {
		m.expireAll(d.now)
	}

	// Replace the settings' element in the state hash, and raise their version.
	m.sum += next.element() - m.config.element()
	m.config = next
	m.countConfigured()
	d.changed = true
	return CodeOK
}

const cancelledReason = "the event is cancelled, and its buyers may have been refunded: " +
	"to undo the cancellation, set the state paused first, or send if_version"

// revivesUnawares reports whether a request would undo the event's cancellation although its sender may not know of it,
// such as a script that opens or closes the sale at a set time. A sender who names the version has read the event. A
// pause is how release 1.0.0 undoes a cancellation.
func (m *Map) revivesUnawares(r *Request, next SaleState) bool {
	if m.level < feature.CancelledEvents || m.config.State != SaleCancelled {
		return false
	}
	return next != SaleCancelled && next != SalePaused && r.boxOffice().IfVersion == 0
}

// patchedConfig returns the settings that the event has after a request, checked and normalized.
func (m *Map) patchedConfig(d *decision) (*Config, Code) {
	if d.req.Patch == nil {
		return nil, d.invalid("patch", "nothing is said about what to change")
	}
	next := m.config.patched(d.req.Patch)
	if next == nil {
		return nil, d.invalid("patch", "names a setting that this version does not know")
	}

	// Since this level a patch may name the prices of only some categories.
	if m.level >= feature.LivePrices {
		next.Prices = mergePrices(next.Prices, m.config.Prices)
	}
	if e := next.check(m.plan); e != nil {
		return nil, d.invalid(e.Field, e.Reason)
	}
	return next.normalizedCopy(m.plan), CodeOK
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
	set(FieldOffers, func() { next.Offers = from.Offers })

	if patch.Set&^known != 0 {
		return nil
	}
	return &next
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
