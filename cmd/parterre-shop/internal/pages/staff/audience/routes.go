package audience

import (
	"embed"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

//go:embed pages
var files embed.FS

// Routes are the lines of this area's routes.
var Routes = desk.Area(files,
	desk.Get(desk.Planner, desk.Filtered, "/staff/codes", func(v *desk.Visit) error { return showCodes(v, nil) }),
	desk.Submit(desk.Planner, desk.Filtered, "/staff/codes", form.Small,
		func(v *desk.Visit) error { return makeCodes(v, nil) }),
	desk.Get(desk.Planner, desk.OfEvent, "/staff/events/{event}/codes", desk.WithEvent(showCodes)),
	desk.Submit(desk.Planner, desk.OfEvent, "/staff/events/{event}/codes", form.Small, desk.WithEvent(makeCodes)),
	desk.Get(desk.Planner, desk.OfCodes, "/staff/codes/{batch}/codes.csv", desk.With(desk.ReadBatch, sendCodes)),
	desk.Submit(desk.Planner, desk.OfCodes, "/staff/codes/{batch}", form.Small,
		desk.With(desk.ReadBatch, changeCodes)).Of(usesVersion),
	desk.Get(desk.BoxOffice, desk.OfShop, giftPath, desk.With(comingCurrencies, showGiftCards)),
	desk.Submit(desk.BoxOffice, desk.OfShop, giftPath, form.Small, findGiftCard),
	desk.Submit(desk.BoxOffice, desk.OfShop, giftPath+"/new", form.Small, desk.With(comingCurrencies, giveGiftCard)),
	desk.Get(desk.BoxOffice, desk.OfShop, giftPath+"/{card}", desk.With(readGiftCard, showGiftCard)),
	desk.Submit(desk.BoxOffice, desk.OfShop, giftPath+"/{card}", form.Small, desk.With(readGiftCard, endGiftCard)),
	desk.Get(desk.Planner, desk.Filtered, "/staff/letters", showLetters),
	desk.Submit(desk.Planner, desk.Filtered, "/staff/letters", letterForm, writeLetter),
	desk.Get(desk.BoxOffice, desk.OfShop, "/staff/members", showMembers),
	desk.Submit(desk.BoxOffice, desk.OfShop, "/staff/members", membersForm, setMembers),
	desk.Get(desk.Planner, desk.OfEvent, invitationsRoute, desk.WithEvent(showInvitations)),
	desk.Submit(desk.Planner, desk.OfEvent, invitationsRoute, membersForm, desk.WithEvent(invite)),
	desk.Get(desk.Planner, desk.Filtered, subscriptionsPath,
		desk.With(readSubscriptions, showSubscriptions)).Of(subscriptionVersion),
	desk.Submit(desk.Planner, desk.Filtered, subscriptionsPath, form.Fields(desk.LongFormBytes),
		desk.With(readSubscriptions, saveSubscription)).Of(subscriptionVersion),
	desk.Get(desk.BoxOffice, desk.OfShop, "/staff/subscribers", desk.With(seasonsOnSale, showSubscribers)),
	desk.Get(desk.Planner, desk.Filtered, "/staff/renewal", desk.With(seasonsOnSale, showRenewal)),
	desk.Submit(desk.Planner, desk.Filtered, "/staff/renewal", form.Small, desk.With(seasonsOnSale, keepSeats)),
	desk.Get(desk.Planner, desk.OfEvent, "/staff/events/{event}/waiting",
		desk.WithEvent(showWaiting)).Of(waitingVersion),
	desk.Submit(desk.Planner, desk.OfEvent, "/staff/events/{event}/waiting", form.Small,
		desk.WithEvent(setWaiting)).Of(waitingVersion),
	desk.Get(desk.Planner, desk.OfShow, ballotRoute, desk.With(readBallot, showBallot)).Of(ballotVersion),
	desk.Submit(desk.Planner, desk.OfShow, ballotRoute, form.Small, desk.With(readBallot, saveBallot)).Of(ballotVersion),
	desk.Submit(desk.Planner, desk.OfShow, ballotRoute+"/aside", form.Small, desk.With(readBallot, countAsOne)),
	desk.Submit(desk.Planner, desk.OfShow, ballotRoute+"/restore", form.Small, restoreEntries),
	desk.Submit(desk.Planner, desk.OfShow, ballotRoute+"/signature", form.Small, pasteSignature),
	desk.Submit(desk.Planner, desk.OfShow, ballotRoute+"/remove", form.Small, removeBallot),
	desk.Get(desk.BoxOffice, desk.OfEvent, lineRoute, desk.WithEvent(showWaiting)),
	// A form keeps addresses out of logs.
	desk.Submit(desk.BoxOffice, desk.OfEvent, lineRoute, form.Small, desk.WithEvent(showWaiting)),
	desk.Submit(desk.BoxOffice, desk.OfEvent, lineRoute+"/remove", form.Small, desk.WithEvent(removeFromLine)),
)

// The bodies that the routes take.
var (
	letterForm  = form.Fields(desk.LongFormBytes).With(desk.LongText, "body")
	membersForm = form.Fields(desk.ListFormBytes).With(desk.LongList, "addresses")
)

// The versions of the settings that the forms change.
var (
	waitingVersion      = desk.VersionWithEvent(readWaitingVersion)
	subscriptionVersion = desk.VersionWith(readSubscriptions, func(_ *desk.Visit, p *subscriptionsPage) (string, error) {
		return desk.Digest(p.Edited), nil
	})
	// The page lists many batches, and writes each one's version itself.
	usesVersion = desk.VersionWith(desk.ReadBatch, func(_ *desk.Visit, c *codes.Code) (string, error) {
		return fmt.Sprint(c.Uses), nil
	})
)
