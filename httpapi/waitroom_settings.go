package httpapi

import (
	"maps"
	"math/bits"
	"net/url"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/waitroom"
)

// This file reads the settings of a waiting room, for PUT and for PATCH. settings_gen.go reads the single values.

// A room's defaults.
const (
	defaultMaxInside    = 500
	defaultEnterSeconds = 120
	defaultIdleSeconds  = 300
	defaultStaySeconds  = 900
	defaultTokenSeconds = 24 * 3600
	defaultTargetMillis = 50
)

func newRoomConfig() *waitroom.Config {
	return &waitroom.Config{
		MaxInside: defaultMaxInside, EnterWithinSeconds: defaultEnterSeconds, IdleSeconds: defaultIdleSeconds,
		StaySeconds: defaultStaySeconds, TokenLifeSeconds: defaultTokenSeconds, TargetCommitMillis: defaultTargetMillis,
		PublicShare: 1,
	}
}

// roomSettings are the settings by their names.
var roomSettings = map[string]waitroom.Setting{
	"mode": waitroom.SetMode, "prequeue_opens_at": waitroom.SetPreQueueOpens, "opens_at": waitroom.SetOpens,
	"allotments": waitroom.SetAllotments, "lanes": waitroom.SetLanes, "shop_url": waitroom.SetShopURL, "join": waitroom.SetJoin,
	"max_inside": waitroom.SetMaxInside, "admit_per_minute": waitroom.SetAdmitPerMinute,
	"enter_within_seconds": waitroom.SetEnterWithin, "idle_seconds": waitroom.SetIdle, "stay_seconds": waitroom.SetStay,
	"token_life_seconds": waitroom.SetTokenLife, "target_commit_ms": waitroom.SetTargetCommit,
	"party_thousandths": waitroom.SetPlacesPerVisitor, "public_share": waitroom.SetPublicShare,
	"max_per_address": waitroom.SetMaxPerAddress, "closes_at": waitroom.SetCloses,
	"max_places_per_buyer": waitroom.SetPlacesPerBuyer, "show_prices": waitroom.SetShowPrices,
	"notice": waitroom.SetNotice,
}

// decodeRoomSettings reads settings into c, which has the defaults. It returns the settings that the body names, one
// bit each.
//
// A null normally returns a setting to its default. But some clients write null for every field that they have not set.
// If the body shows signs of that (d.writesUnset), its nulls count as left out. A null for the mode is such a sign,
// since the mode has no default.
func decodeRoomSettings(d *decoder, c *waitroom.Config) (set waitroom.Setting) {
	var nulls waitroom.Setting
	d.Object(func(name string) bool {
		setting, known := roomSettings[name]
		if !known {
			return d.Unknown(strings.Join(slices.Sorted(maps.Keys(roomSettings)), " "))
		}

		set |= setting
		if d.Null() {
			nulls |= setting
			return true
		}
		if name == "allotments" && d.Blank() {
			nulls |= setting // an empty list counts like null, as it does where roomSettingsField reads it
		}
		return d.roomSettingsField(name, c)
	})

	for i := range c.Lanes {
		c.Lanes[i].Share = max(c.Lanes[i].Share, 1) // a lane whose share was left out gets the share 1
	}

	if nulls&waitroom.SetMode != 0 {
		d.unsetFields++ // this makes d.writesUnset report true
	}
	if d.writesUnset() {
		set &^= nulls
	}

	if !d.replacesAll && len(d.Errors) == 0 {
		d.checkRoomPatch(c, set, nulls)
	}
	return set
}

// manyNulls is the number of nulls that suggests a sender which writes null for every field that it has not set.
const manyNulls = 3

// checkRoomPatch refuses a patch that may remove the lanes or the notice, or open the room, by accident. That is the
// risk with a client that writes empty values or nulls for the fields that it has not set.
func (d *decoder) checkRoomPatch(c *waitroom.Config, set, nulls waitroom.Setting) {
	if d.writesUnset() && set&waitroom.SetLanes != 0 && len(c.Lanes) == 0 {
		d.RejectAt("lanes", doubtfulEmpty)
	}
	if d.writesUnset() && c.Notice != nil && *c.Notice == (waitroom.Notice{}) {
		d.RejectAt("notice", doubtfulEmpty)
	}

	resetsJoin := set&nulls&waitroom.SetJoin != 0
	if resetsJoin && bits.OnesCount64(uint64(nulls)) >= manyNulls {
		d.RejectAt("join", "is one of several nulls, and would open the room to anyone. Each null returns its setting "+
			"to the default: send only the fields that you want to change")
	}
}

// laneName reads the name of a lane other than the public one.
func (d *decoder) laneName() string {
	name := d.Line(waitroom.MaxLaneKey, notEmpty)
	if name != "" && (nameReason(name, waitroom.MaxLaneKey) != "" || name == publicLane) {
		d.Reject("must be made of A-Z, a-z, 0-9, '.', '_' and '-', and not be " + publicLane)
	}
	return name
}

// shopURL reads an address that a browser may be sent to.
func (d *decoder) shopURL() string {
	// In a PATCH, "" may be a client's unset variable, so only null removes the address.
	nonEmpty := !d.replacesAll
	text := d.Line(waitroom.MaxShopURL, nonEmpty)
	if text == "" {
		return ""
	}

	u, err := url.Parse(text)
	if err != nil || !isShopURL(u) {
		d.Reject("must be an http or https address without a fragment")
		return ""
	}
	return text
}

func isShopURL(u *url.URL) bool {
	isWeb := u.Scheme == "https" || u.Scheme == "http"
	return isWeb && u.Host != "" && u.User == nil && u.Fragment == ""
}
