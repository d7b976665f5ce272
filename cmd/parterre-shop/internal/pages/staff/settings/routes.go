package settings

import (
	"embed"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

//go:embed pages
var files embed.FS

// Routes are the lines of this area's routes.
var Routes = frame.Area(files, slices.Concat(eventRoutes,
	houseRoutes(frame.Planner, organisationPath, organisationForm, showOrganisation, saveOrganisation,
		shopsettings.Name, shopsettings.Zone, shopsettings.Contact, shopsettings.Imprint),
	houseRoutes(frame.Planner, "/staff/legal", legalForm, showLegal, saveLegal, legalFields()...),
	houseRoutes(frame.Planner, "/staff/branding", brandingForm, showBranding, saveBranding,
		shopsettings.Logo, shopsettings.Colour, shopsettings.EmbedIn),
	frame.Guarded(securitylog.Payments,
		houseRoutes(frame.Operator, "/staff/payments", secretsForm, showPayments, savePayments, shopsettings.Payments)...),
	frame.Guarded(securitylog.Email,
		houseRoutes(frame.Operator, emailPath, secretsForm, showEmail, saveEmail, shopsettings.MailHost, shopsettings.Sender)...),
	houseRoutes(frame.Planner, "/staff/returns", form.Small, showReturns, saveReturns, shopsettings.Returns),
	houseRoutes(frame.Planner, "/staff/attachments", form.Small, showAttachments, saveAttachments,
		shopsettings.Attachments),
)...)

var eventRoutes = []frame.Route{
	frame.Get(frame.Planner, frame.OfShow, "/staff/events/{event}/page", frame.WithEvent(showTexts)).Of(pageVersion),
	frame.Submit(frame.Planner, frame.OfShow, "/staff/events/{event}/page", showForm,
		frame.WithEvent(setTexts)).Of(pageVersion),
	frame.Get(frame.Planner, frame.OfChoice, "/staff/paper", showPaper).Of(paperVersion),
	frame.Submit(frame.Planner, frame.OfChoice, "/staff/paper", paperForm, savePaper).Of(paperVersion),
	frame.Get(frame.Planner, frame.OfChoice, "/staff/paper/sample.pdf", sendSample),
	frame.Get(frame.Planner, frame.OfChoice, "/staff/paper/till.pdf", sendSample),
	frame.Get(frame.Planner, frame.OfShop, coinsPath, frame.With(readCoinFields, showCoins)).Of(coinsVersion),
	frame.Submit(frame.Planner, frame.OfShop, coinsPath, form.Small, frame.With(readCoinFields, saveCoins)).Of(coinsVersion),
	frame.Get(frame.Planner, frame.OfEvent, "/staff/events/{event}/questions",
		frame.With(readQuestions, showQuestions)).Of(questionsVersion),
	frame.Submit(frame.Planner, frame.OfEvent, "/staff/events/{event}/questions", questionsForm,
		frame.With(readQuestions, changeQuestions)).Of(questionsVersion),
}

// The bodies that the routes take.
var (
	showForm      = form.Upload(maxPicturesBytes).With(frame.LongText, "*") // texts in each language
	questionsForm = form.Fields(frame.LongFormBytes).With(frame.LongText, "label_*", "choices_*")
	paperForm     = form.Upload(maxPictureBytes).With(frame.LongText, "terms", "sponsor")

	organisationForm = form.Fields(frame.LongFormBytes).With(frame.LongText, shopsettings.Contact, shopsettings.Imprint)
	legalForm        = form.Fields(frame.ListFormBytes).With(frame.LongText, legalFields()...)
	brandingForm     = form.Upload(maxPictureBytes).With(frame.Paragraph, shopsettings.EmbedIn)
	secretsForm      = form.Small.With(form.Line(1000), shopsettings.KeyField, shopsettings.PasswordField)
)

// The versions of the settings that the forms change.
var (
	pageVersion = frame.VersionWithEvent(func(_ *frame.Visit, e *catalog.Event) (string, error) {
		return e.Checksum() + "." + frame.Digest(e.Pictures), nil
	})
	questionsVersion = frame.VersionWith(readQuestions, func(_ *frame.Visit, p *questionsPage) (string, error) {
		return frame.Digest(p.Scope, p.List.Column()), nil
	})
)
