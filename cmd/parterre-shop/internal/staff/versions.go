package staff

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/httpapi/client"
)

const versionField = "version"

// versionReader returns a text that changes whenever the setting of a request changes.
type versionReader func(*Visit) (string, error)

// of declares the setting that a page shows, or that a form changes. A page puts the version into its forms with the
// template "version".
func (r Route) of(version versionReader) Route {
	r.version = version
	return r
}

// showSetting reads the version before the page reads the setting, so the page is never older than its version.
func (v *Visit) showSetting() (err error) {
	if v.FormVersion, err = v.route.version(v); err != nil {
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
	if v.FormVersion, err = v.route.version(v); err != nil {
		return err
	}
	seen, sent := v.R.FormValue(versionField), digest(v.R.URL.Path, v.R.Form)
	last, _ := v.lastSaves.Load(v.route.Pattern)
	// A version may have parts, of which the forms of older releases have only the first.
	if seen != "" && !strings.HasPrefix(v.FormVersion+".", seen+".") && last != sent+v.FormVersion {
		return errChanged
	}
	failure := v.route.do(v)
	after := *v
	after.R = v.R.WithContext(context.WithoutCancel(v.R.Context())) // a second click ends the first request
	if version, err := v.route.version(&after); err == nil && version != v.FormVersion {
		v.lastSaves.Store(v.route.Pattern, sent+version)
	}
	return failure
}

// digest returns a hash of values that JSON can hold.
func digest(values ...any) string {
	hash := sha256.Sum256(must(json.Marshal(values)))
	return hex.EncodeToString(hash[:8])
}

// reading returns the reader of a version that needs what the path names, as with does for a handler.
func reading[T any](read func(*Visit) (T, error), version func(*Visit, T) (string, error)) versionReader {
	return func(v *Visit) (string, error) {
		named, err := read(v)
		if err != nil {
			return "", err
		}
		return version(v, named)
	}
}

// ofEvent works like reading, for the event in the path.
func ofEvent(version func(*Visit, *catalog.Event) (string, error)) versionReader {
	return reading((*Visit).readEvent, version)
}

// The versions of settings.
var (
	eventVersion = ofEvent(func(_ *Visit, e *catalog.Event) (string, error) { return fmt.Sprint(e.Version), nil })
	pageVersion  = ofEvent(func(_ *Visit, e *catalog.Event) (string, error) { return e.Checksum(), nil })
	timesVersion = ofEvent(func(_ *Visit, e *catalog.Event) (string, error) {
		return fmt.Sprint(e.Version, ".", digest(e.ZoneName(), e.Lasts)), nil
	})
	waitingVersion = ofEvent(func(v *Visit, e *catalog.Event) (string, error) {
		show, err := v.Settings.ReadShow(v.R.Context(), e.ShowScope())
		return digest(e.Keep, show.Keep), err
	})
	roomVersion = ofEvent(func(v *Visit, e *catalog.Event) (string, error) {
		share, err := v.Settings.Share(v.R.Context(), e.Key())
		if err != nil {
			return "", err
		}
		room, err := v.readRoom(e)
		room = cmp.Or(room, &client.Room{})
		return digest(share, room.Mode, room.OpensAt, room.MaxInside, room.AdmitPerMinute), err
	})
	placesVersion = ofEvent(func(v *Visit, e *catalog.Event) (string, error) {
		kept, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
		if err != nil {
			return "", err
		}
		versions := map[string]uint32{}
		for _, a := range kept.Allotments {
			versions[a.Allotment] = a.Version
		}
		delete(versions, catalog.Waiting) // the shop changes it by itself
		return digest(versions), nil
	})
	draftsVersion = ofEvent(func(v *Visit, e *catalog.Event) (string, error) {
		dates, err := v.datesOf(e)
		return digest(hall.Drafts(dates)), err
	})
	questionsVersion = reading((*Visit).readQuestions, func(_ *Visit, p *questionsPage) (string, error) {
		return digest(p.Scope, p.List.Column()), nil
	})
	// The page lists many batches, and writes each one's version itself.
	usesVersion = reading((*Visit).readBatch, func(_ *Visit, c *codes.Code) (string, error) {
		return fmt.Sprint(c.Uses), nil
	})
)

func paperVersion(v *Visit) (string, error) {
	layout, err := v.Settings.ReadLayout(v.R.Context(), v.R.FormValue(choiceField))
	if err != nil {
		return "", err
	}
	rates, err := v.Settings.ReadRates(v.R.Context(), v.R.FormValue(choiceField))
	return digest(layout, rates), err
}

func accountVersion(v *Visit) (string, error) {
	account, err := v.Sale.Account(v.R.Context())
	return digest(account), err
}

// version returns the event's version for which a form was filled in. The cluster checks it once more, since its API
// has other users.
func (v *Visit) version() (uint32, error) {
	first, _, _ := strings.Cut(v.R.FormValue(versionField), ".")
	version, err := strconv.ParseUint(first, 10, 32)
	if err != nil {
		return 0, errIncomplete
	}
	return uint32(version), nil
}
