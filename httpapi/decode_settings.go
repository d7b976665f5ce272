package httpapi

import (
	"math"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // small containers and Windows have no zones of their own

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// This file reads those settings of an event that need code of their own. settings_gen.go reads the others.

// newEvent returns an event's defaults. An event starts as a draft, so that nothing is sold by mistake.
func newEvent() *command.Create {
	return &command.Create{Config: seatmap.Config{
		State: seatmap.SaleDraft, Orphans: seatmap.OrphansAvoid,
		HoldTTLSeconds: seatmap.DefaultHoldTTL, HoldExtensions: seatmap.DefaultExtensions,
		PlacesPerHold: seatmap.DefaultPlacesInHold,
	}}
}

// patchBlanks collects the null and empty values of an event's patch. A null may mean "erase this setting", or come
// from a serializer that writes all fields, and only the whole body shows which. For a "doubtful" field, such as prices
// or fees, a null never erases.
type patchBlanks struct {
	nulls             seatmap.ConfigPatch // the settings that the nulls would erase
	lastDoubtfulNull  string              // a field's name, or ""
	lastDoubtfulEmpty string
}

// readEventPatch reads the settings that are to be changed.
func (d *decoder) readEventPatch(r *seatmap.Request) {
	r.Patch = &seatmap.ConfigPatch{}

	// Doubtful fields count as nullable here, so that d.fields passes their nulls on instead of refusing them.
	f := form{names: formOfEventPatch.names, nullable: formOfEventPatch.nullable + " " + formOfEventPatch.doubtful}
	var blanks patchBlanks
	d.fields(&f, func(name string) bool { return d.readPatchField(name, r, &blanks) })

	d.resolveBlanks(r.Patch, &blanks)
}

// readPatchField reads one field of an event's patch, and reports whether name is known.
func (d *decoder) readPatchField(name string, r *seatmap.Request, blanks *patchBlanks) bool {
	switch name {
	case "if_version":
		r.WithBoxOffice().IfVersion = uint32(d.Number(1, math.MaxUint32))
		return true
	case "chart":
		d.Reject("never changes: make another event")
		d.Skip()
		return true
	}

	isDoubtful := isListed(formOfEventPatch.doubtful, name)
	if isDoubtful && d.Null() {
		blanks.lastDoubtfulNull = name
		return true
	}
	if d.Peek() == body.TokenNull {
		return d.eventPatchField(name, &blanks.nulls)
	}

	if name == "prices" && d.refuseBlankForAll(name, "an event without prices") {
		return true
	}
	if isDoubtful && d.Blank() {
		blanks.lastDoubtfulEmpty = name
	}
	return d.eventPatchField(name, r.Patch)
}

// resolveBlanks decides what the null and empty values mean, once the whole patch is read. The nulls erase their
// settings, unless the sender writes null for every field that it has not set.
func (d *decoder) resolveBlanks(patch *seatmap.ConfigPatch, blanks *patchBlanks) {
	if d.writesUnset() {
		if blanks.lastDoubtfulEmpty != "" {
			d.RejectAt(blanks.lastDoubtfulEmpty, doubtfulEmpty)
		} else if patch.Set == 0 && len(d.Errors) == 0 {
			d.Reject("has only settings that are null, so they count as not set: " +
				"send only the fields that you want to change")
		}
		return
	}

	if blanks.lastDoubtfulNull != "" {
		d.RejectAt(blanks.lastDoubtfulNull, doubtfulNull)
		return
	}
	patch.Set |= blanks.nulls.Set
}

func (d *decoder) buyerRule() seatmap.BuyerRule {
	if d.Boolean() {
		return seatmap.BuyersRequired
	}
	return seatmap.BuyersOptional
}

func (d *decoder) chartName() string {
	name := d.Line(command.MaxChartNameBytes, notEmpty)
	if reason := chartNameReason(name); name != "" && reason != "" {
		d.Reject(reason)
	}
	return name
}

const currencyReason = "must be a currency's three letters (ISO 4217), as CHF; XTS is for tests"

// currency reads three capital letters. It does not look the code up: a new event may have a code that is not listed,
// and the answer then warns of that. For a change of settings, check refuses such a code.
func (d *decoder) currency() string {
	code := d.Line(3, notEmpty)
	if code == "" {
		return ""
	}
	if len(code) != 3 || strings.Trim(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		d.Reject(currencyReason)
		return ""
	}
	return code
}

// timeZone reads the IANA name of a time zone; null is none.
func (d *decoder) timeZone() string {
	if d.Null() {
		return ""
	}

	const reason = "must be the IANA name of a time zone, as Europe/Zurich"
	name := d.Line(seatmap.MaxTimeZoneBytes, emptyOK)
	if _, err := time.LoadLocation(name); err != nil {
		d.Reject(reason)
	} else if name == "Local" { // Go's name for the zone of each machine
		d.Reject(reason)
	}
	return name
}

// prices reads {"<category>": <minor units>, …}. It sorts the prices by category, so that equal bodies make equal
// commands.
func (d *decoder) prices() []seatmap.CategoryPrice {
	prices := []seatmap.CategoryPrice{}
	seen := map[string]struct{}{}
	d.Entries(func(category string) {
		if _, twice := seen[category]; twice {
			d.Reject("is named twice")
			d.Skip()
			return
		}
		seen[category] = struct{}{}
		if reason := body.LineReason(category, seatmap.MaxLabelChars, seatmap.MaxLabelBytes, notEmpty); reason != "" {
			d.Reject("its name " + reason)
		}

		price := d.Money(0, seatmap.MaxPriceMinorUnits)
		prices = append(prices, seatmap.CategoryPrice{Category: category, Price: price})
		if len(prices) == seatmap.MaxCategories+1 {
			d.RejectAt("prices", "must have at most 4096 entries")
		}
	})

	slices.SortFunc(prices, func(x, y seatmap.CategoryPrice) int { return strings.Compare(x.Category, y.Category) })
	return prices
}
