package settings

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
)

//go:embed pages
var files embed.FS

// Routes are the lines of this area's routes.
var Routes = desk.Area(files,
	desk.Get(desk.Planner, desk.OfShow, "/staff/events/{event}/page", desk.WithEvent(showTexts)).Of(pageVersion),
	desk.Submit(desk.Planner, desk.OfShow, "/staff/events/{event}/page", showForm,
		desk.WithEvent(setTexts)).Of(pageVersion),
	desk.Get(desk.Planner, desk.OfChoice, "/staff/paper", showPaper).Of(paperVersion),
	desk.Submit(desk.Planner, desk.OfChoice, "/staff/paper", paperForm, savePaper).Of(paperVersion),
	desk.Get(desk.Planner, desk.OfChoice, "/staff/paper/sample.pdf", sendSample),
	desk.Get(desk.Planner, desk.OfShop, coinsPath, desk.With(readCoinFields, showCoins)).Of(coinsVersion),
	desk.Submit(desk.Planner, desk.OfShop, coinsPath, form.Small, desk.With(readCoinFields, saveCoins)).Of(coinsVersion),
	desk.Get(desk.Planner, desk.OfEvent, "/staff/events/{event}/questions",
		desk.With(readQuestions, showQuestions)).Of(questionsVersion),
	desk.Submit(desk.Planner, desk.OfEvent, "/staff/events/{event}/questions", questionsForm,
		desk.With(readQuestions, changeQuestions)).Of(questionsVersion),
)

// The bodies that the routes take.
var (
	showForm      = form.Upload(maxPicturesBytes).With(desk.LongText, "*") // texts in each language
	questionsForm = form.Fields(desk.LongFormBytes).With(desk.LongText, "label_*", "choices_*")
	paperForm     = form.Upload(maxPictureBytes).With(desk.LongText, "terms", "sponsor")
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
