package events

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// roomPage is an event's waiting room.
type roomPage struct {
	*catalog.Event
	Room    *client.Room // nil = there is none
	Link    string       // for buyers
	Waiting uint64
	Share   int // of the visitors, for whom the sale is open, in percent

	Presales planner.Presales
	Warnings []string
	Kept     []string // the allotments that a new draw can release

	KnowsAddresses bool
	PerAddress     int                   // for the form
	Holders        *client.RoomAddresses // nil = the room has no limit
}

// usualPerAddress has room for the customers of a mobile network or a company, who share one address.
const usualPerAddress = 200

func showRoom(v *frame.Visit, e *catalog.Event) (err error) {
	p := &roomPage{Event: e, Link: v.Tickets.URL + "/room/" + e.Key(), KnowsAddresses: v.Clients.IsSetUp()}
	if p.Room, err = readRoom(v, e); err != nil {
		return err
	}
	if p.Share, err = v.Settings.Share(v.R.Context(), e.Key()); err != nil {
		return err
	}
	if p.Room != nil {
		if p.Presales, err = v.Planner.ReadPresales(v.R.Context(), e.Key()); err != nil {
			return err
		}
		if p.Warnings, err = presaleWarnings(v, e); err != nil {
			return err
		}
		if p.Kept, err = releasable(v, e); err != nil {
			return err
		}
		for i := range p.Room.Lanes {
			p.Waiting += p.Room.Lanes[i].Waiting
		}
		p.PerAddress = p.Room.MaxPerAddress
		if p.PerAddress > 0 {
			if p.Holders, err = v.Core.RoomAddresses(v.R.Context(), e.Key()); err != nil {
				return err
			}
		}
	} else if p.KnowsAddresses {
		p.PerAddress = usualPerAddress
	}
	return v.Show("room", "Waiting room", p)
}

// readRoom returns an event's waiting room, or nil if it has none.
func readRoom(v *frame.Visit, e *catalog.Event) (*client.Room, error) {
	room, err := v.Core.Room(v.R.Context(), e.Key())
	if client.CodeOf(err) == client.CodeUnknownRoom {
		return nil, nil
	}
	return room, err
}

// setRoom creates a waiting room, or changes the settings that differ in the form.
func setRoom(v *frame.Visit, e *catalog.Event) error {
	room, err := readRoom(v, e)
	if err != nil {
		return err
	}
	if e.HasBallot && (room == nil || v.R.FormValue("mode") != "open") {
		return frame.InvalidAt("mode", "A ballot sells this event, so it needs no waiting room.")
	}
	wanted, err := roomSettings(v, cmp.Or(room, &client.Room{}))
	if err != nil {
		return err
	}
	if room == nil && wanted.OpensAt != nil && time.Since(*wanted.OpensAt) > time.Minute {
		return frame.InvalidAt("opens_at", "“Opens” is in the past. Leave it empty to open at once.")
	}
	if room == nil {
		wanted.ShopURL = v.Tickets.URL + "/e/" + e.Key()
		_, err = v.Core.PutRoom(v.R.Context(), e.Key(), *wanted)
	} else if changed := roomChanges(room, wanted); len(changed) > 0 {
		_, err = v.Core.PatchRoom(v.R.Context(), e.Key(), changed)
	}
	if client.CodeOf(err) == client.CodeRoomFixed {
		return frame.Refuse(http.StatusConflict,
			"This room has opened, or visitors have joined it. For another opening, prepare a new draw below.")
	}
	if err != nil {
		return err
	}

	begins, err := v.Planner.FollowRoom(v.R.Context(), e.Key(), wanted, cmp.Or(room, &client.Room{}).OpensAt)
	if err != nil {
		return err
	}
	if begins != nil {
		return v.Done(v.EventPath("/room"), "The waiting room is set. The sale now begins when it opens.")
	}
	return v.Done(v.EventPath("/room"), "The waiting room is set.")
}

// roomSettings reads the form. The fields that the form of an earlier release lacks stay as they are.
func roomSettings(v *frame.Visit, is *client.Room) (*client.RoomSettings, error) {
	s := &client.RoomSettings{Mode: v.R.FormValue("mode"), Join: cmp.Or(v.Field("join"), is.Join)}
	perAddress, err := typed.Whole(cmp.Or(v.Field("max_per_address"), strconv.Itoa(is.MaxPerAddress)))
	if err != nil || perAddress < 0 || perAddress > waitroom.MaxPerAddress {
		return nil, frame.InvalidAt("max_per_address", "“Places in line for one network” must be from 0 to 1,000,000.")
	}
	s.MaxPerAddress = int(perAddress)

	opens, err := v.TimeField("opens_at", "“Opens”")
	if err != nil {
		return nil, err
	}
	if !opens.IsZero() {
		s.OpensAt = opens
	}

	for field, into := range map[string]*int{"max_inside": &s.MaxInside, "admit_per_minute": &s.AdmitPerMinute} {
		n, err := typed.Whole(v.Field(field))
		if err != nil {
			return nil, frame.InvalidAt(field, "The limits for admission must be numbers: “%s” %s.", v.Field(field), err)
		}
		*into = int(n)
	}
	return s, nil
}

// roomChanges returns the settings that differ from the room's. A request must not name settings that visitors rely on,
// even with the same value.
func roomChanges(is *client.Room, wanted *client.RoomSettings) map[string]any {
	changed := map[string]any{}
	if wanted.Mode != is.Mode {
		changed["mode"] = wanted.Mode
	}
	// An empty field means "at once", but the cluster may refuse a draw whose time is only left out.
	drawsAtOnce := changed["mode"] == "random" && wanted.OpensAt == nil
	if drawsAtOnce || !planner.SameTime(wanted.OpensAt, is.OpensAt) {
		changed["opens_at"] = wanted.OpensAt
	}
	if wanted.MaxInside != is.MaxInside {
		changed["max_inside"] = wanted.MaxInside
	}
	if wanted.AdmitPerMinute != is.AdmitPerMinute {
		changed["admit_per_minute"] = wanted.AdmitPerMinute
	}
	if wanted.Join != is.Join {
		changed["join"] = wanted.Join
	}
	if wanted.MaxPerAddress != is.MaxPerAddress {
		changed["max_per_address"] = wanted.MaxPerAddress
	}
	return changed
}

func pauseRoom(v *frame.Visit) error {
	if _, err := v.Core.PauseRoom(v.R.Context(), v.R.PathValue("event")); err != nil {
		return err
	}
	return v.Done(v.EventPath("/room"), "Nobody is let in.")
}

func resumeRoom(v *frame.Visit) error {
	if _, err := v.Core.ResumeRoom(v.R.Context(), v.R.PathValue("event")); err != nil {
		return err
	}
	return v.Done(v.EventPath("/room"), "Visitors are let in again.")
}

// setShare opens an event's sale for a share of the visitors first.
func setShare(v *frame.Visit, e *catalog.Event) error {
	percent, err := strconv.Atoi(typed.Trim(strings.TrimSuffix(v.Field("percent"), "%")))
	if err != nil || percent < 1 || percent > shows.Everybody {
		return frame.InvalidAt("percent", "“Share of visitors” must be a number from 1 to 100.")
	}
	if err := v.Settings.SetShare(e.Key(), percent); err != nil {
		return err
	}
	return v.Done(v.EventPath("/room"), "The sale is for %s % of the visitors.", percent)
}

// roomPhases say what a waiting room does now.
var roomPhases = map[string]string{
	"before": "It opens later.", "pre_queue": "Visitors gather before it opens.", "selling": "Visitors are let in.",
	"paused": "Paused: nobody is let in.", "sold_out": "Nothing is free.", "closed": "Closed.", "open": "Nobody has to queue.",
	"sale_not_open": "Visitors wait until the sale begins.",
}

// Phase returns what the waiting room does, in words.
func (p *roomPage) Phase() string { return roomPhases[p.Room.Phase] }
