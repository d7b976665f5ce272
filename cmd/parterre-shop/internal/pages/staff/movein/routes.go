package movein

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

//go:embed pages
var files embed.FS

const (
	movePath  = "/staff/move"
	draftPath = movePath + "/file"
)

// Routes are the lines of this area's routes.
var Routes = frame.Area(files,
	frame.Get(frame.Manager, frame.OfShop, movePath, showStart).Guarded(securitylog.Move),
	frame.Submit(frame.Manager, frame.OfShop, movePath, fileForm, upload).Guarded(securitylog.Move),
	frame.Submit(frame.Manager, frame.OfShop, movePath+"/back", form.Small, takeBack).Guarded(securitylog.Move),
	frame.Submit(frame.Manager, frame.OfShop, movePath+"/out", form.Small, sendExport).Guarded(securitylog.Move),
	frame.Submit(frame.Manager, frame.OfShop, draftPath+"/import", form.Small, withDraft(begin)).Guarded(securitylog.Move),
	frame.Get(frame.BoxOffice, frame.OfShop, draftPath, withDraft(showDraft)),
	frame.Get(frame.BoxOffice, frame.OfShop, draftPath+"/columns", withDraft(showColumns)),
	frame.Submit(frame.BoxOffice, frame.OfShop, draftPath+"/columns", form.Small, withDraft(confirmColumns)),
	frame.Submit(frame.BoxOffice, frame.OfShop, draftPath+"/next", form.Small, withDraft(goOn)),
	frame.Submit(frame.BoxOffice, frame.OfShop, draftPath+"/delete", form.Small, withDraft(dropDraft)),
	frame.Get(frame.BoxOffice, frame.OfShop, draftPath+"/list.csv", withDraft(sendFindings)),
)

var fileForm = form.Upload(movefile.MaxBytes + 4096) // the rest is for its fields
