package command_test

import (
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// A member of an older version could not read these commands, or would decide them differently.
func TestCommandsOfAShopsOwnDataNeedTheirLevel(t *testing.T) {
	noted := seatmap.Request{Op: seatmap.OpHold, By: "shop"}
	noted.WithBoxOffice().Metadata = []seatmap.MetadataField{{Name: "cart", Value: "1"}}
	priced := seatmap.Request{Op: seatmap.OpHold, BoxOffice: &seatmap.BoxOfficeRequest{MayPrice: true}}
	unzoned := seatmap.Request{Op: seatmap.OpConfigure, Patch: &seatmap.ConfigPatch{Set: seatmap.FieldTimeZone}}
	zoned := &command.Create{Config: seatmap.Config{TimeZone: "UTC"}}
	joint := seatmap.Request{Op: seatmap.OpConfirm}
	for name, c := range map[string]command.Command{
		"metadata": eventCommand(noted), "price": eventCommand(priced), "no zone": eventCommand(unzoned),
		"zone":             {Kind: command.KindCreateEvent, Create: zoned},
		"group's metadata": {Kind: command.KindGroup, Request: noted},
		"part's price":     {Kind: command.KindGroup, Parts: []command.Command{eventCommand(priced)}},
		"joint order":      {Kind: command.KindGroup, Request: joint, Parts: []command.Command{eventCommand(joint)}},
	} {
		if c.Level() != feature.Metadata {
			t.Errorf("%s needs level %d", name, c.Level())
		}
	}
}

func TestWaivedFeesNeedTheirLevelAndAreAnotherRequest(t *testing.T) {
	for _, kind := range []command.Kind{command.KindEvent, command.KindGroup} {
		c := command.Command{Kind: kind, Request: seatmap.Request{Op: seatmap.OpConfirm}}
		c.Request.WithBoxOffice().Override = true
		charged := command.Fingerprint(&c)
		c.Request.BoxOffice.NoOrderFees = true
		if c.Level() != feature.WaivedFees || command.Fingerprint(&c) == charged {
			t.Errorf("%v needs level %d, and has the fingerprint %x for %x", kind, c.Level(), command.Fingerprint(&c), charged)
		}
	}
}

func TestAPatchForARunningSaleNeedsItsLevel(t *testing.T) {
	pause := seatmap.Request{Op: seatmap.OpConfigure, Patch: &seatmap.ConfigPatch{Set: seatmap.FieldState}}
	pause.WithBoxOffice().IfRunning = true
	if c := eventCommand(pause); c.Level() != feature.Desk {
		t.Errorf("it needs level %d", c.Level())
	}
}

// A node refuses a command above the cluster's level with upgrade_pending.
func TestOfferExample16_OffersNeedTheirLevel(t *testing.T) {
	off := seatmap.Request{Op: seatmap.OpConfigure, Patch: &seatmap.ConfigPatch{Set: seatmap.FieldOffers}}
	ifCancelled := &seatmap.BoxOfficeRequest{IfCancelled: []seatmap.ID{{1}}}
	noResale := &seatmap.BoxOfficeRequest{NoResale: true}
	for name, c := range map[string]command.Command{
		"offer":      eventCommand(seatmap.Request{Op: seatmap.OpOffer}),
		"withdrawal": eventCommand(seatmap.Request{Op: seatmap.OpWithdraw}),
		"patch":      eventCommand(off),
		"condition":  eventCommand(seatmap.Request{Op: seatmap.OpSale, BoxOffice: ifCancelled}),
		"no resale":  eventCommand(seatmap.Request{Op: seatmap.OpSale, BoxOffice: noResale}),
		"creation":   {Kind: command.KindCreateEvent, Create: &command.Create{Config: seatmap.Config{Offers: true}}},
	} {
		if c.Level() != feature.Offers {
			t.Errorf("%s needs level %d", name, c.Level())
		}
	}
}
