package movein

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/moving"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

var titles = map[moving.Phase]i18n.Label{
	moving.Choosing: "Confirm the columns", moving.Checking: "Checking the file", moving.Checked: "Preview of the import",
	moving.Importing: "Importing the file", moving.Imported: "The import is finished",
	moving.TakingBack: "Taking the import back", moving.TakenBack: "The import is taken back",
}

func pathOf(d *moving.Draft) string { return draftPath + "?draft=" + url.QueryEscape(d.ID) }

// withDraft gives a handler the user's own draft, while the user still has the rights with which it was made.
func withDraft(do func(*frame.Visit, *moving.Draft) error) frame.Handler {
	return func(v *frame.Visit) error {
		d, err := v.Mover.Find(v.R.Context(), v.Me.Key, v.Field("draft"))
		if err == nil {
			err = cmp.Or(v.NeedRole(frame.Manager), v.NeedRole(frame.BoxOffice))
		}
		if err == nil {
			err = do(v, d)
		}
		if errors.Is(err, moving.ErrNoDraft) {
			return frame.Refuse(http.StatusNotFound, "The shop no longer has this file. Upload it again under Settings, "+
				"Move in and out. Nothing is imported twice.")
		}
		return err
	}
}

func showDraft(v *frame.Visit, d *moving.Draft) error {
	switch {
	case d.Phase == moving.Choosing:
		return showColumns(v, d)
	case d.IsWorking():
		return v.ShowTitled("move-progress", v.Translate(titles[d.Phase]), d)
	}
	return v.ShowTitled("move-report", v.Translate(titles[d.Phase]), &reportPage{d})
}

// roundOf returns the round of the draft that the request's form has shown. No draft has the round 0.
func roundOf(v *frame.Visit) int {
	round, _ := strconv.Atoi(v.Field("round"))
	return round
}

func begin(v *frame.Visit, d *moving.Draft) error {
	said := moving.Assurances{ProvesConsents: v.Field("proof") != "", AreFurther: v.Field("further") != ""}
	if err := v.Mover.Begin(v.R.Context(), d, roundOf(v), said, v.Change); err != nil {
		return err
	}
	return workBriefly(v, d)
}

// workBriefly finishes a small file at once, and soon shows the progress of a large file.
func workBriefly(v *frame.Visit, d *moving.Draft) error {
	_ = v.Mover.Work(v.R.Context(), d, time.Second) // the page of the progress tries again, and shows an error
	return v.GoTo(pathOf(d))
}

func goOn(v *frame.Visit, d *moving.Draft) error {
	if err := v.Mover.Work(v.R.Context(), d, moving.Portion); err != nil {
		return err
	}
	return v.GoTo(pathOf(d))
}

func dropDraft(v *frame.Visit, d *moving.Draft) error {
	if err := v.Mover.Drop(v.R.Context(), d); err != nil {
		return err
	}
	return v.Done(movePath, "The file is deleted.")
}
