package httpapi

import (
	"strings"

	"github.com/parterre/parterre/actors/waitroom"
)

// A notice is the organiser's message to the visitors of a waiting room, in up to three languages.

// notice reads the notice of a waiting room. A text of only spaces counts as left out.
func (d *decoder) notice() *waitroom.Notice {
	n := new(waitroom.Notice)
	into := func(text *string) func() {
		return func() { *text = strings.TrimSpace(d.Words(waitroom.MaxNoticeChars, emptyOK)) }
	}
	d.Record(map[string]func(){"en": into(&n.English), "de": into(&n.German), "fr": into(&n.French)})
	return n
}

// encodeNotice writes the field with a room's notice, or null.
func encodeNotice(w *writer, n *waitroom.Notice) {
	if n == nil {
		w.Null("notice")
		return
	}

	write := func(language, text string) {
		if text != "" {
			w.Text(language, text)
		}
	}
	w.Name("notice")
	w.BeginObject()
	write("en", n.English)
	write("de", n.German)
	write("fr", n.French)
	w.EndObject()
}
