package site

import (
	"html/template"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// A shop keeps so many finished parts, of at most so many bytes each.
const maxKeptParts, maxKeptBytes = 128, 32 << 10

// keptTemplates have no function that reads the clock.
var keptTemplates = template.Must(template.New("").Funcs(template.FuncMap{"link": link, "next": next}).
	ParseFS(pageFiles, "pages/parts/shared.html", "pages/parts/kept.html"))

// published is all that the template of a kept part can see: the shop's texts, and what staff say of an event. It must
// never have anything of a visitor.
type published struct {
	*i18n.Words
	catalog.Wording
	Where                         shows.Place
	Age                           int
	Lasts                         time.Duration
	DoorsOpenAt, StartsAt, EndsAt *time.Time
	Banner, Poster                *shows.Picture
	Gallery                       []shows.Picture
}

// keptParts caches the parts of pages that all visitors get. A part is used only while the values that it was made
// from equal the request's. So no change needs to announce itself, whichever process makes it.
type keptParts struct {
	mu    sync.Mutex
	parts map[partName]keptPart
}

type partName struct{ template, language, event string }

type keptPart struct {
	from *published
	html template.HTML
}

// Kept returns a template of kept.html that needs only the shop's texts. Its place must be between elements.
func (v *View) Kept(name string) (template.HTML, error) {
	return v.kept.render(partName{name, v.Lang, ""}, &published{Words: v.Words})
}

// KeptAbout works like Kept, for a template about an event.
func (v *View) KeptAbout(name string, a About) (template.HTML, error) {
	return v.kept.render(partName{name, a.Lang, a.Key()}, &published{
		Words: a.Words, Wording: a.Wording, Where: a.Where, Age: a.Age, Lasts: a.Lasts,
		DoorsOpenAt: a.DoorsOpenAt, StartsAt: a.StartsAt, EndsAt: a.EndsAt(),
		Banner: a.Banner(), Poster: a.Poster(), Gallery: a.Gallery(),
	})
}

func (k *keptParts) render(name partName, from *published) (template.HTML, error) {
	if part := k.find(name); reflect.DeepEqual(part.from, from) {
		return part.html, nil
	}
	var text strings.Builder
	if err := keptTemplates.ExecuteTemplate(&text, name.template, from); err != nil {
		return "", err
	}
	part := keptPart{from, template.HTML(text.String())} // html/template has escaped it
	if len(part.html) <= maxKeptBytes {
		k.keep(name, part)
	}
	return part.html, nil
}

func (k *keptParts) find(name partName) keptPart {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.parts[name]
}

// keep adds a part. A full cache begins anew: the few parts of a rush are back at once.
func (k *keptParts) keep(name partName, part keptPart) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.parts == nil || len(k.parts) == maxKeptParts {
		k.parts = map[partName]keptPart{}
	}
	k.parts[name] = part
}
