package settings

import (
	"embed"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

//go:embed pages
var files embed.FS

// Routes are the lines of this area's routes.
var Routes = desk.Area(files, slices.Concat(eventRoutes,
	houseRoutes(desk.Planner, organisationPath, organisationForm, showOrganisation, saveOrganisation,
		shopsettings.Name, shopsettings.Zone, shopsettings.Contact, shopsettings.Imprint),
	houseRoutes(desk.Planner, "/staff/legal", legalForm, showLegal, saveLegal, legalFields()...),
	houseRoutes(desk.Planner, "/staff/branding", brandingForm, showBranding, saveBranding,
		shopsettings.Logo, shopsettings.Colour, shopsettings.EmbedIn),
	desk.Guarded(securitylog.Payments,
		houseRoutes(desk.Operator, "/staff/payments", secretsForm, showPayments, savePayments, shopsettings.Payments)...),
	desk.Guarded(securitylog.Email,
		houseRoutes(desk.Operator, emailPath, secretsForm, showEmail, saveEmail, shopsettings.MailHost, shopsettings.Sender)...),
	houseRoutes(desk.Planner, "/staff/returns", form.Small, showReturns, saveReturns, shopsettings.Returns),
	houseRoutes(desk.Planner, "/staff/attachments", form.Small, showAttachments, saveAttachments,
		shopsettings.Attachments),
)...)

var eventRoutes = []desk.Route{
	desk.Get(desk.Planner, desk.OfShow, "/staff/events/{event}/page", desk.WithEvent(showTexts)).Of(pageVersion),
	desk.Submit(desk.Planner, desk.OfShow, "/staff/events/{event}/page", showForm,
		desk.WithEvent(setTexts)).Of(pageVersion),
	desk.Get(desk.Planner, desk.OfChoice, "/staff/paper", showPaper).Of(paperVersion),
	desk.Submit(desk.Planner, desk.OfChoice, "/staff/paper", paperForm, savePaper).Of(paperVersion),
	desk.Get(desk.Planner, desk.OfChoice, "/staff/paper/sample.pdf", sendSample),
	desk.Get(desk.Planner, desk.OfChoice, "/staff/paper/till.pdf", sendSample),
	desk.Get(desk.Planner, desk.OfShop, coinsPath, desk.With(readCoinFields, showCoins)).Of(coinsVersion),
	desk.Submit(desk.Planner, desk.OfShop, coinsPath, form.Small, desk.With(readCoinFields, saveCoins)).Of(coinsVersion),
	desk.Get(desk.Planner, desk.OfEvent, "/staff/events/{event}/questions",
		desk.With(readQuestions, showQuestions)).Of(questionsVersion),
	desk.Submit(desk.Planner, desk.OfEvent, "/staff/events/{event}/questions", questionsForm,
		desk.With(readQuestions, changeQuestions)).Of(questionsVersion),
}

// The bodies that the routes take.
var (
	showForm      = form.Upload(maxPicturesBytes).With(desk.LongText, "*") // texts in each language
	questionsForm = form.Fields(desk.LongFormBytes).With(desk.LongText, "label_*", "choices_*")
	paperForm     = form.Upload(maxPictureBytes).With(desk.LongText, "terms", "sponsor")

	organisationForm = form.Fields(desk.LongFormBytes).With(desk.LongText, shopsettings.Contact, shopsettings.Imprint)
	legalForm        = form.Fields(desk.ListFormBytes).With(desk.LongText, legalFields()...)
	brandingForm     = form.Upload(maxPictureBytes).With(desk.Paragraph, shopsettings.EmbedIn)
	secretsForm      = form.Small.With(form.Line(1000), shopsettings.KeyField, shopsettings.PasswordField)
)

// The versions of the settings that the forms change.
var (
	pageVersion = desk.VersionWithEvent(func(_ *desk.Visit, e *catalog.Event) (string, error) {
		return e.Checksum() + "." + desk.Digest(e.Pictures), nil
	})
	questionsVersion = desk.VersionWith(readQuestions, func(_ *desk.Visit, p *questionsPage) (string, error) {
		return desk.Digest(p.Scope, p.List.Column()), nil
	})
)
