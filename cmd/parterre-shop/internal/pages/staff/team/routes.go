package team

import (
	"embed"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

//go:embed pages
var files embed.FS

const (
	peoplePath   = "/staff/people"
	personRoute  = peoplePath + "/{person}"
	passkeysPath = "/staff/passkeys"
)

var passkeyForm = form.Small.With(frame.Paragraph, "state", "answer")

// Routes are the lines of this area's routes.
var Routes = frame.Area(files, slices.Concat(peopleRoutes, passkeyRoutes)...)

var peopleRoutes = frame.Guarded(securitylog.People,
	frame.Get(frame.Operator, frame.OfShop, peoplePath, listPeople),
	frame.Get(frame.Operator, frame.OfShop, peoplePath+"/new/{$}", showInvitation),
	frame.Submit(frame.Operator, frame.OfShop, peoplePath+"/new/{$}", form.Small, invite),
	frame.Get(frame.Operator, frame.OfShop, personRoute, frame.With(readPerson, showPerson)),
	frame.Submit(frame.Operator, frame.OfShop, personRoute, form.Small, edit),
	frame.Submit(frame.Operator, frame.OfShop, personRoute+"/invitation", form.Small, inviteAgain),
	frame.Submit(frame.Operator, frame.OfShop, personRoute+"/remove", form.Small, frame.With(readPerson, remove)),
	frame.Get(frame.Manager, frame.OfShop, securitylog.Path, showLog),
)

var passkeyRoutes = frame.Guarded(securitylog.Passkeys,
	frame.Submit(frame.Operator, frame.OfShop, personRoute+"/passkeys", form.Small, frame.With(readPerson, resetPasskeys)),
	frame.Get(frame.AnyRole, frame.Filtered, passkeysPath, listPasskeys),
	frame.Get(frame.AnyRole, frame.Filtered, passkeysPath+"/challenge", sendChallenge),
	frame.Submit(frame.AnyRole, frame.Filtered, passkeysPath, passkeyForm, addPasskey),
	frame.Submit(frame.AnyRole, frame.Filtered, passkeysPath+"/remove", form.Small, removePasskey),
)
