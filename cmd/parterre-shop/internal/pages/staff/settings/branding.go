package settings

import (
	"encoding/base64"
	"regexp"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

const maxSites = 50

func showBranding(v *frame.Visit, p *housePage) error { return v.Show("branding", "Branding", p) }

func saveBranding(v *frame.Visit, p *housePage) (err error) {
	values := shopsettings.Values{}
	for _, f := range []struct {
		name string
		read func(*frame.Visit, *housePage) (string, error)
	}{{shopsettings.Colour, readColour}, {shopsettings.EmbedIn, readSites}, {shopsettings.Logo, readLogo}} {
		if !p.isFree(f.name) {
			continue
		}
		if values[f.name], err = f.read(v, p); err != nil {
			return err
		}
	}
	return doneAt(v, v.R.URL.Path, v.House.Save(v.R.Context(), values))
}

func readColour(v *frame.Visit, _ *housePage) (string, error) {
	switch colour := strings.ToLower(v.Field(shopsettings.Colour)); {
	case !shows.IsColour(colour):
		return "", frame.InvalidAt(shopsettings.Colour, "Enter a colour such as #14532d.")
	case !shows.IsDark(colour):
		return "", frame.InvalidAt(shopsettings.Colour, "White letters cannot be read on this colour. Choose a darker one.")
	default:
		return colour, nil
	}
}

// browsersOrigin matches an origin that a browser can send.
var browsersOrigin = regexp.MustCompile(`^https?://([a-z0-9-]+(\.[a-z0-9-]+)+|localhost)(:\d+)?$`)

func readSites(v *frame.Visit, _ *housePage) (string, error) {
	sites := strings.Fields(strings.NewReplacer(",", " ", ";", " ").Replace(frame.PlainLines(v.Field(shopsettings.EmbedIn))))
	if len(sites) > maxSites {
		return "", frame.InvalidAt(shopsettings.EmbedIn, "There may be at most %s sites.", maxSites)
	}
	for i, site := range sites {
		address := typed.Unquote(site)
		if !strings.Contains(address, "://") {
			address = "https://" + address
		}
		sites[i] = shows.Origin(address)
		if !browsersOrigin.MatchString(sites[i]) || strings.Contains(site, "@") {
			return "", frame.InvalidAt(shopsettings.EmbedIn, "“%s” is not the address of a site, such as https://www.theatre.example.", site)
		}
	}
	return strings.Join(sites, "\n"), nil
}

func readLogo(v *frame.Visit, p *housePage) (string, error) {
	file, err := v.FileField(shopsettings.Logo)
	if err != nil {
		return "", err
	}
	if file == nil {
		if v.Field("no_logo") != "" {
			return "", nil
		}
		return p.Value(shopsettings.Logo), nil
	}

	if file, err = shows.ReadLogo(file); err != nil {
		return "", frame.InvalidAt(shopsettings.Logo, "The picture cannot be used: %s.", err)
	}
	return base64.StdEncoding.EncodeToString(file), nil
}
