package frame

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// VersionField is the field in which a form has the version that it saw.
const VersionField = "version"

// VersionReader returns a text that changes whenever the setting of a request changes.
type VersionReader func(*Visit) (string, error)

// Of declares the setting that a page shows, or that a form changes. A page puts the version into its forms with the
// template "version".
func (r Route) Of(version VersionReader) Route {
	r.Version = version
	return r
}

// sameSetting gives the routes that change one setting the same name.
var sameSetting = strings.NewReplacer(
	"/cancel", "/state", "/{allotment}/open", "", "/share", "/room", "/times", "/page", "/organisation", "/account",
	"/room/delete", "/room", "/hall/step", "/hall")

// TakeTurn waits until no other form changes the route's setting, and keeps the others waiting until unlock.
func (v *Visit) TakeTurn() (unlock func(), err error) {
	return v.Settings.Lock(v.R.Context(), sameSetting.Replace(v.route.Pattern))
}

// saveSetting calls the route's handler unless the setting has changed since the form was shown. The forms of a setting
// take turns, so of two at once the second is stale. A form that is sent twice is done once, and leads to the same
// page. A form without a version is not checked.
func (v *Visit) saveSetting() error {
	unlock, err := v.TakeTurn()
	if err != nil {
		return err
	}
	defer unlock()
	// A second click ends the first request, which must not stop halfway.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(v.R.Context()), 5*time.Minute)
	defer func(r *http.Request) { v.R = r; cancel() }(v.R)
	v.R = v.R.WithContext(ctx)
	if v.FormVersion, err = v.route.Version(v); err != nil {
		return err
	}
	seen, sent := v.R.FormValue(VersionField), Digest(v.R.URL.Path, v.R.Form, v.R.MultipartForm) // files by name and size
	// A version may have parts, of which the forms of older releases have only the first.
	if seen != "" && !strings.HasPrefix(v.FormVersion+".", seen+".") {
		last, _ := v.LastSaves.Load(v.route.Pattern)
		if last, _ := last.(save); last.form == sent && last.version == v.FormVersion {
			return v.Done(last.ledTo, "Saved.")
		}
		return ErrChanged
	}
	if err := v.handle(); err != nil {
		return err
	}
	if version, err := v.route.Version(v); err == nil && v.W.Header().Get("Location") != "" {
		v.LastSaves.Store(v.route.Pattern, save{sent, version, v.W.Header().Get("Location")})
	}
	return nil
}

// save is the digest of a form that was carried out, the version after it, and the page that it led to.
type save struct{ form, version, ledTo string }

// Digest returns a hash of values that JSON can hold.
func Digest(values ...any) string {
	hash := sha256.Sum256(must(json.Marshal(values)))
	return hex.EncodeToString(hash[:8])
}

// VersionWith returns the reader of a version that needs what the path names, as With does for a handler.
func VersionWith[T any](read func(*Visit) (T, error), version func(*Visit, T) (string, error)) VersionReader {
	return func(v *Visit) (string, error) {
		named, err := read(v)
		if err != nil {
			return "", err
		}
		return version(v, named)
	}
}

// VersionWithEvent works like VersionWith, for the event in the path.
func VersionWithEvent(version func(*Visit, *catalog.Event) (string, error)) VersionReader {
	return VersionWith(ReadEvent, version)
}

// EventVersion is the version of the event in the path.
var EventVersion = VersionWithEvent(func(_ *Visit, e *catalog.Event) (string, error) {
	return fmt.Sprint(e.Version), nil
})

// SeenVersion returns the event's version for which a form was filled in. The cluster checks it once more, since its
// API has other users.
func (v *Visit) SeenVersion() (uint32, error) {
	first, _, _ := strings.Cut(v.R.FormValue(VersionField), ".")
	version, err := strconv.ParseUint(first, 10, 32)
	if err != nil {
		return 0, ErrIncomplete
	}
	return uint32(version), nil
}
