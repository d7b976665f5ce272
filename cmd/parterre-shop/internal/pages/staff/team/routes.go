package team

import (
	"embed"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
)

//go:embed pages
var files embed.FS

const (
	peoplePath   = "/staff/people"
	personRoute  = peoplePath + "/{person}"
	passkeysPath = "/staff/passkeys"
)

var passkeyForm = form.Small.With(desk.Paragraph, "state", "answer")

// Routes are the lines of this area's routes.
var Routes = desk.Area(files, slices.Concat(peopleRoutes, passkeyRoutes)...)

var peopleRoutes = desk.Guarded(securitylog.People,
	desk.Get(desk.Operator, desk.OfShop, peoplePath, listPeople),
	desk.Get(desk.Operator, desk.OfShop, peoplePath+"/new/{$}", showInvitation),
	desk.Submit(desk.Operator, desk.OfShop, peoplePath+"/new/{$}", form.Small, invite),
	desk.Get(desk.Operator, desk.OfShop, personRoute, desk.With(readPerson, showPerson)),
	desk.Submit(desk.Operator, desk.OfShop, personRoute, form.Small, edit),
	desk.Submit(desk.Operator, desk.OfShop, personRoute+"/invitation", form.Small, inviteAgain),
	desk.Submit(desk.Operator, desk.OfShop, personRoute+"/remove", form.Small, desk.With(readPerson, remove)),
	desk.Get(desk.Manager, desk.OfShop, securitylog.Path, showLog),
)

var passkeyRoutes = desk.Guarded(securitylog.Passkeys,
	desk.Submit(desk.Operator, desk.OfShop, personRoute+"/passkeys", form.Small, desk.With(readPerson, resetPasskeys)),
	desk.Get(desk.AnyRole, desk.Filtered, passkeysPath, listPasskeys),
	desk.Get(desk.AnyRole, desk.Filtered, passkeysPath+"/challenge", sendChallenge),
	desk.Submit(desk.AnyRole, desk.Filtered, passkeysPath, passkeyForm, addPasskey),
	desk.Submit(desk.AnyRole, desk.Filtered, passkeysPath+"/remove", form.Small, removePasskey),
)
