package movein

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
)

//go:embed pages
var files embed.FS

const (
	movePath  = "/staff/move"
	draftPath = movePath + "/file"
)

// Routes are the lines of this area's routes.
var Routes = desk.Area(files,
	desk.Get(desk.Manager, desk.OfShop, movePath, showStart).Guarded(securitylog.Move),
	desk.Submit(desk.Manager, desk.OfShop, movePath, fileForm, upload).Guarded(securitylog.Move),
	desk.Submit(desk.Manager, desk.OfShop, movePath+"/back", form.Small, takeBack).Guarded(securitylog.Move),
	desk.Submit(desk.Manager, desk.OfShop, movePath+"/out", form.Small, sendExport).Guarded(securitylog.Move),
	desk.Submit(desk.Manager, desk.OfShop, draftPath+"/import", form.Small, withDraft(begin)).Guarded(securitylog.Move),
	desk.Get(desk.BoxOffice, desk.OfShop, draftPath, withDraft(showDraft)),
	desk.Get(desk.BoxOffice, desk.OfShop, draftPath+"/columns", withDraft(showColumns)),
	desk.Submit(desk.BoxOffice, desk.OfShop, draftPath+"/columns", form.Small, withDraft(confirmColumns)),
	desk.Submit(desk.BoxOffice, desk.OfShop, draftPath+"/next", form.Small, withDraft(goOn)),
	desk.Submit(desk.BoxOffice, desk.OfShop, draftPath+"/delete", form.Small, withDraft(dropDraft)),
	desk.Get(desk.BoxOffice, desk.OfShop, draftPath+"/list.csv", withDraft(sendFindings)),
)

var fileForm = form.Upload(movefile.MostBytes + 4096) // the rest is for its fields
