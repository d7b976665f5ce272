package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
)

const shop = module + "/cmd/parterre-shop/internal/"

// bundled lists the fonts, scripts and data whose authors are not those of the Go package that holds them.
var bundled = []struct {
	component
	inPackage   string
	files       []string // the embedded files that the entry covers
	licenceFile string   // from the package's directory
}{{
	inPackage: shop + "pages/staff", licenceFile: "static/gate/LICENSE-qr",
	files: []string{"static/gate/qr.js", "static/gate/LICENSE-qr"},
	component: component{
		name: "qr", version: "0.7.2", purl: "pkg:npm/qr@0.7.2", licences: []string{"MIT"},
		source: "https://github.com/paulmillr/qr", note: "The script that reads codes at the gate.",
	},
}, {
	inPackage: "golang.org/x/image/font/gofont/goregular", licenceFile: "../ttfs/README",
	component: component{
		name: "Go fonts", licences: []string{"BSD-3-Clause"},
		source: "https://pkg.go.dev/golang.org/x/image/font/gofont", note: "The fonts of tickets and invoices.",
	},
}, {
	inPackage: "golang.org/x/net/publicsuffix", files: []string{"data/children", "data/nodes", "data/text"},
	component: component{
		name: "Public Suffix List", licences: []string{"MPL-2.0"}, source: "https://github.com/publicsuffix/list",
		note: "The file publicsuffix/table.go of golang.org/x/net names its revision.",
	},
}, {
	inPackage: "time/tzdata",
	component: component{
		name: "IANA Time Zone Database", source: "https://www.iana.org/time-zones", note: "It is in the public domain.",
	},
}, {
	inPackage: "unicode",
	component: component{
		name: "Unicode Character Database and CLDR", licences: []string{"Unicode-3.0"},
		source: "https://www.unicode.org/Public/",
		note: "Tables in Go and in its text libraries are generated from them.\n" +
			"Copyright Unicode, Inc. The terms are at https://www.unicode.org/license.txt.",
	},
}}

// original has patterns for embedded files that their module's authors made, so that its licence covers them.
var original = []string{
	shop + "demo/demodata/art/*.png",
	module + "/httpapi/openapi.json", // it names Parterre's licence
	"github.com/anishathalye/porcupine/visualization/*",
	"google.golang.org/protobuf/internal/editiondefaults/editions_defaults.binpb",
}

const rootsName = "Mozilla's root certificates"

// mozillaRoots describes the certificates that this program puts into the image.
func mozillaRoots() *component {
	const from = "golang.org/x/crypto/x509roots/fallback"
	c := &component{
		name: rootsName, licences: []string{"MPL-2.0"}, note: "Only in the container image, from " + from + ".",
		source: "https://hg.mozilla.org/projects/nss/file/tip/lib/ckfw/builtins/certdata.txt",
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		if i := slices.IndexFunc(info.Deps, func(m *debug.Module) bool { return m.Path == from }); i >= 0 {
			c.version = info.Deps[i].Version
		}
	}
	return c
}

// checkEmbedded fails for an unlisted file that a library embeds, or that Parterre embeds and that looks foreign.
func checkEmbedded(p goPackage) (missing error) {
	for _, name := range p.EmbedFiles {
		if isListed(p.ImportPath, name) {
			continue
		}
		data, err := os.ReadFile(filepath.Join(p.Dir, name))
		if err != nil {
			return err
		}
		if p.Module == nil || !p.Module.Main || looksForeign(name, data) {
			missing = errors.Join(missing, fmt.Errorf("%s embeds %s, which has no notice: find out who made it, "+
				"and add it to bundled or original in tools/release/bundled.go", p.ImportPath, name))
		}
	}
	return missing
}

func isListed(importPath, name string) bool {
	for _, b := range bundled {
		if b.inPackage == importPath && slices.Contains(b.files, name) {
			return true
		}
	}
	return slices.ContainsFunc(original, func(pattern string) bool {
		matches, _ := path.Match(pattern, importPath+"/"+name)
		return matches
	})
}

var (
	// sourceName matches the kinds of files that we write. Fonts, pictures and colour profiles are not among them.
	sourceName = regexp.MustCompile(`\.(css|html|js|json|lua|md|rels|sql|svg|ts|txt|webmanifest|xml|yaml)$`)
	claim      = regexp.MustCompile(`(?i)copyright|©|\(c\) \d{4}|\blicen[cs]ed?\b|;base64,[a-z0-9+/]{100}`)
)

// maxLineBytes is exceeded only by minified or generated files.
const maxLineBytes = 2000

// looksForeign reports whether a file is no source text, names a copyright or licence, holds a file, or is minified.
func looksForeign(name string, data []byte) bool {
	isLong := func(line []byte) bool { return len(line) > maxLineBytes }
	return !sourceName.MatchString(name) || claim.Match(data) ||
		slices.ContainsFunc(bytes.Split(data, []byte("\n")), isLong)
}
