package desk

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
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

// showSetting reads the version before the page reads the setting, so the page is never older than its version.
func (v *Visit) showSetting() (err error) {
	if v.FormVersion, err = v.route.Version(v); err != nil {
		return err
	}
	return v.route.do(v)
}

// saveSetting calls the route's handler unless the setting has changed since the form was shown. The forms of a route
// take turns, so of two at once the second is stale. A form that is sent twice is not: its own change does not count.
// A form without a version is not checked.
func (v *Visit) saveSetting() error {
	unlock, err := v.Settings.Lock(v.R.Context(), v.route.Pattern)
	if err != nil {
		return err
	}
	defer unlock()
	if v.FormVersion, err = v.route.Version(v); err != nil {
		return err
	}
	seen, sent := v.R.FormValue(VersionField), Digest(v.R.URL.Path, v.R.Form)
	last, _ := v.lastSaves.Load(v.route.Pattern)
	// A version may have parts, of which the forms of older releases have only the first.
	if seen != "" && !strings.HasPrefix(v.FormVersion+".", seen+".") && last != sent+v.FormVersion {
		return ErrChanged
	}
	failure := v.route.do(v)
	after := *v
	after.R = v.R.WithContext(context.WithoutCancel(v.R.Context())) // a second click ends the first request
	if version, err := v.route.Version(&after); err == nil && version != v.FormVersion {
		v.lastSaves.Store(v.route.Pattern, sent+version)
	}
	return failure
}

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
