package staff

import (
	"cmp"
	"io"
	"time"

	"github.com/parterre/parterre/actors/typed"
)

// text returns the text that was typed into a field.
func (v *Visit) text(field string) string { return typed.Trim(v.R.FormValue(field)) }

// whole reads a whole number; an empty field is 0. name is what the form calls it.
func (v *Visit) whole(field, name string) (int, error) {
	n, err := typed.Whole(cmp.Or(v.text(field), "0"))
	if err != nil {
		return 0, invalidAt(field, "%s %s.", phrase(name), err)
	}
	return int(n), nil
}

// count reads a number of places. An empty field is 0.
func (v *Visit) count(field string) (int, error) { return v.whole(field, "“How many”") }

// localTime is how browsers send a day and a time.
const localTime = "2006-01-02T15:04"

// Local formats a time for a form.
func (v *Visit) Local(t *time.Time) string {
	if t == nil || t.IsZero() {
		return ""
	}
	return t.In(v.Zone()).Format(localTime)
}

// moment reads a time from a form; an empty field is the zero time. name is what the form calls it.
func (v *Visit) moment(field, name string) (*time.Time, error) {
	text := v.R.FormValue(field)
	if text == "" {
		return &time.Time{}, nil
	}
	at, err := typed.Time(text, v.Zone())
	if err != nil {
		return nil, invalidAt(field, "%s %s.", phrase(name), err)
	}
	if at.IsDay {
		return nil, invalidAt(field, "%s must be a day and a time, such as 2027-03-01 19:30.", phrase(name))
	}
	return &at.Time, nil
}

// file reads the file that came in a field; nil = there is none.
func (v *Visit) file(field string) ([]byte, error) {
	if v.R.MultipartForm == nil || len(v.R.MultipartForm.File[field]) == 0 {
		return nil, nil
	}
	file, err := v.R.MultipartForm.File[field][0].Open()
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return io.ReadAll(file)
}
