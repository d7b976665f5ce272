package waitroom

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/waitroom/pass"
)

// put makes the room live, or changes its settings. Settings that are the same change nothing.
func (r *Room) put(nowMillis int64, q *Request, a *Answer) {
	if q.Config == nil {
		a.Code, a.Field, a.Reason = CodeInvalid, "room", "settings are missing"
		return
	}
	if q.Set != 0 && !r.live {
		a.Code = CodeNoRoom
		return
	}
	c := new(*q.Config)
	if q.Set != 0 {
		*c = r.config
		c.take(q.Set, q.Config)
	}
	c.Notice = r.noticeAfter(q)
	// Settings that are probably a mistake are refused in a partial change, and at levels 2 to 4 in any change.
	wary := r.presenceChecks && (q.Set != 0 || !r.trustsPuts)
	a.Field, a.Reason = c.fault()
	if a.Field == "" && wary {
		a.Field, a.Reason = r.mistake(max(nowMillis, r.nowMillis), c)
	}
	if a.Field != "" {
		a.Code = CodeInvalid
		return
	}
	if !r.live {
		r.nowMillis = max(nowMillis, 0)
		r.seed, r.live, a.Created = q.Seed, true, true
		r.lottery = c.Mode == ModeRandom
		r.ringNumber++
		r.ring = pass.Ring{{Number: r.ringNumber, MadeMillis: r.nowMillis, Secret: q.Secret}}
		r.pace.atMillis, r.pace.pressure = r.nowMillis, fullPressure
		r.settings(c)
		return
	}
	a.Field, a.Reason = r.fixed(c, wary)
	if a.Field == "" && wary {
		a.Field, a.Reason = r.forgotten(q.Set, c)
	}
	if a.Field == "" && r.keepsDraws && q.Set&SetOpens == 0 && r.drawsEarly(c) {
		a.Field, a.Reason = "opens_at", "is left out, so the room would open and draw at once: repeat its time, "+
			"or name the present time to open now"
	}
	if a.Field != "" {
		a.Code = CodeFixed
		return
	}
	if !r.opened && c.Mode <= ModeFIFO {
		r.lottery = c.Mode == ModeRandom
	}
	reopens := r.closed && c.Mode != ModeClosed && (q.Set == 0 || q.Set&SetMode != 0)
	if reopens || !r.config.same(c) {
		r.closed = r.closed && !reopens
		r.settings(c)
	}
}

// take copies the settings in set from another Config.
func (c *Config) take(set Setting, from *Config) {
	mine, theirs := c.words(), from.words()
	for i := range mine {
		takeIf(set&(SetMaxInside<<i) != 0, mine[i], *theirs[i])
	}
	takeIf(set&SetMode != 0, &c.Mode, from.Mode)
	takeIf(set&SetPreQueueOpens != 0, &c.PreQueueOpensMillis, from.PreQueueOpensMillis)
	takeIf(set&SetOpens != 0, &c.OpensMillis, from.OpensMillis)
	takeIf(set&SetLanes != 0, &c.Lanes, from.Lanes)
	takeIf(set&SetShopURL != 0, &c.ShopURL, from.ShopURL)
	takeIf(set&SetJoin != 0, &c.Join, from.Join)
	takeIf(set&SetAllotments != 0, &c.Allotments, from.Allotments)
	takeIf(set&SetMaxPerAddress != 0, &c.MaxPerAddress, from.MaxPerAddress)
	takeIf(set&SetCloses != 0, &c.ClosesMillis, from.ClosesMillis)
	takeIf(set&SetPlacesPerBuyer != 0, &c.PlacesPerBuyer, from.PlacesPerBuyer)
	takeIf(set&SetShowPrices != 0, &c.ShowPrices, from.ShowPrices)
}

func takeIf[T any](wanted bool, to *T, from T) {
	if wanted {
		*to = from
	}
}

// lateMillis is how far in the past a new opening time may be, since a request for "now" is decided a moment later.
const lateMillis = 60_000

// mistake returns the first setting that is almost certainly a mistake. A draw cannot be undone.
func (r *Room) mistake(nowMillis int64, c *Config) (field, reason string) {
	past := func(millis, was int64) bool { return millis != was && millis != 0 && millis < nowMillis-lateMillis }

	// A partial change keeps a time that it leaves out. The frozen levels' results keep the older advice.
	reason = "is over: leave it out to open at once"
	if r.keepsDraws {
		reason = "is over: name the present time to open now"
	}

	switch {
	case past(c.OpensMillis, r.config.OpensMillis):
		return "opens_at", reason
	case past(c.PreQueueOpensMillis, r.config.PreQueueOpensMillis):
		return "prequeue_opens_at", reason
	}
	return "", ""
}

// forgotten returns the first omitted setting whose loss would mislead visitors who have joined.
func (r *Room) forgotten(set Setting, c *Config) (field, reason string) {
	switch {
	case !r.anyJoined():
	case !r.opened && c.OpensMillis == 0 && r.config.OpensMillis > r.nowMillis:
		return "opens_at", "visitors wait for the opening that they were told: name the present time to open now"
	case !r.earlyDrawn && c.Mode == ModeFIFO && c.PreQueueOpensMillis == 0 &&
		r.config.PreQueueOpensMillis > r.nowMillis:
		return "prequeue_opens_at", "visitors were told when the line opens: name the present time to open it now"
	case set&SetShopURL == 0 && c.ShopURL == "" && r.config.ShopURL != "":
		return "shop_url", "visitors are sent there: name it again, or remove it by itself with PATCH"
	}
	return "", ""
}

// drawsEarly reports whether c asks for a draw without a time, in a room that is yet to open. Other modes may leave the
// time out, since programs open a room that way.
func (r *Room) drawsEarly(c *Config) bool {
	if c.Mode != ModeRandom || c.OpensMillis != 0 || r.opened {
		return false
	}

	hasLostDrawTime := r.lottery && r.config.OpensMillis == 0 // ModeOpen and ModeClosed leave r.lottery as it was
	return hasLostDrawTime || r.config.OpensMillis > r.nowMillis
}

// settings makes c the room's settings.
func (r *Room) settings(c *Config) {
	r.config = *c
	r.config.ShopURL = strings.Clone(c.ShopURL)
	r.config.Lanes = slices.Clone(c.Lanes)
	for i := range r.config.Lanes {
		r.config.Lanes[i].Key = strings.Clone(r.config.Lanes[i].Key)
	}
	r.config.Allotments = nil
	for _, name := range c.Allotments {
		r.config.Allotments = append(r.config.Allotments, strings.Clone(name))
	}
	if int(r.turn.lane) >= r.laneCount() {
		r.turn = turn{}
	}
	r.lifeMillis = max(r.lifeMillis, millis(c.TokenLifeSeconds), millis(c.StaySeconds))
	r.followLimit()
	r.changed()
}

// changed records a change of the settings, the seed, the ring or the admits.
func (r *Room) changed() {
	r.configSum = r.sumSettings()
	r.revision++
}

func (c *Config) same(d *Config) bool {
	x, y := *c, *d
	x.Lanes, y.Lanes, x.Allotments, y.Allotments = nil, nil, nil, nil // nil equals an empty list
	return slices.Equal(c.Lanes, d.Lanes) && slices.Equal(c.Allotments, d.Allotments) && reflect.DeepEqual(x, y)
}

// fault finds the first setting that breaks a rule.
func (c *Config) fault() (field, reason string) {
	for _, rule := range []struct {
		field  string
		ok     bool
		reason string
	}{
		{"mode", c.Mode >= ModeRandom && c.Mode <= ModeClosed, "want random, fifo, open or closed"},
		{"prequeue_opens_at", c.PreQueueOpensMillis >= 0, "must not be before 1970"},
		{"opens_at", c.OpensMillis >= 0, "must not be before 1970"},
		{"opens_at", c.OpensMillis >= c.PreQueueOpensMillis, "must not be before prequeue_opens_at"},
		{"opens_at", c.OpensMillis <= maxMillis, "is too late"}, // a snapshot could not store it
		{"max_inside", c.MaxInside >= 1 && c.MaxInside <= MaxInside, "want 1 to 1000000"},
		{"admit_per_minute", c.AdmitPerMinute <= MaxPerMinute, "want at most 60000000"},
		{"enter_within_seconds", c.EnterWithinSeconds >= 1 && c.EnterWithinSeconds <= MaxSeconds, "want 1 to 2592000"},
		{"idle_seconds", c.IdleSeconds >= 1 && c.IdleSeconds <= MaxSeconds, "want 1 to 2592000"},
		{"stay_seconds", c.StaySeconds >= 1 && c.StaySeconds <= MaxSeconds, "want 1 to 2592000"},
		{"token_life_seconds", c.TokenLifeSeconds >= 1 && c.TokenLifeSeconds <= MaxSeconds, "want 1 to 2592000"},
		{"target_commit_ms", c.TargetCommitMillis <= MaxTargetMillis, "want at most 60000"},
		{"party_thousandths", c.PlacesPerVisitor <= MaxPlacesPerVisitor, "want at most 1000000"},
		{"public_share", c.PublicShare <= MaxShare, "want at most 1000"},
		{"shop_url", len(c.ShopURL) <= MaxShopURL, "want at most 512 bytes"},
		{"lanes", len(c.Lanes) < MaxLanes, "want at most 7"},
		{"join", int(c.Join) < Joins, "want anyone, buyer or invitation"},
		{"allotments", len(c.Allotments) <= MaxAllotments, "want at most 16"},
		{"max_per_address", c.MaxPerAddress <= MaxPerAddress, "want at most 1000000"},
		{"closes_at", c.ClosesMillis == 0 || c.ClosesMillis > c.OpensMillis, "must be after opens_at"},
		{"closes_at", c.ClosesMillis <= maxMillis, "is too late"},
		{"max_places_per_buyer", c.PlacesPerBuyer <= MaxPlacesPerBuyer, "want at most 1000000"},
		{"notice", c.Notice.fits(), "want at most 280 characters in each language"},
	} {
		if !rule.ok {
			return rule.field, rule.reason
		}
	}
	for i, lane := range c.Lanes {
		field := "lanes." + strconv.Itoa(i)
		switch {
		case lane.Key == "" || len(lane.Key) > MaxLaneKey:
			return field + ".lane", "want 1 to 64 bytes"
		case slices.ContainsFunc(c.Lanes[:i], func(l LaneConfig) bool { return l.Key == lane.Key }):
			return field + ".lane", "is named twice"
		case lane.Share < 1 || lane.Share > MaxShare:
			return field + ".share", "want 1 to 1000"
		}
	}
	return "", ""
}

// fixed returns the first changed setting that visitors already rely on. A visitor with a number knows how numbers are
// ordered, and knows the lane by its index. A room that has opened cannot open again.
func (r *Room) fixed(c *Config, wary bool) (field, reason string) {
	switch {
	case r.opened && c.OpensMillis != r.config.OpensMillis:
		return "opens_at", "the room has opened"
	case r.nowMillis >= r.config.PreQueueOpensMillis && c.PreQueueOpensMillis != r.config.PreQueueOpensMillis:
		return "prequeue_opens_at", "the pre-queue has opened"
	case !r.anyJoined():
		return "", ""
	case r.presenceChecks && r.nowMillis < r.config.PreQueueOpensMillis: // the order is not known yet
	case r.takesSameMode && c.Mode == r.config.Mode:
	case (wary || !r.opened) && c.Mode <= ModeFIFO && (c.Mode == ModeRandom) != r.lottery:
		return "mode", "visitors have joined"
	}
	for i, lane := range r.config.Lanes {
		if i >= len(c.Lanes) || c.Lanes[i].Key != lane.Key {
			return "lanes", "visitors have joined: those that there are stay, in their order"
		}
	}
	return "", ""
}

func (r *Room) anyJoined() bool {
	return slices.ContainsFunc(r.lanes[:], func(l lane) bool { return l.given > 0 })
}
