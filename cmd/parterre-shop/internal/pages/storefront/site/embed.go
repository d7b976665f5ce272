package site

import (
	"net/http"
	"regexp"
	"strings"
)

// PublicPaths are the paths that any site may read.
var PublicPaths = regexp.MustCompile(`^/seatmap\.js$|^/v1/charts/[^/]+/layout$`)

// AllowOrigin is the header that lets other sites read an answer.
const AllowOrigin = "Access-Control-Allow-Origin"

// AdmittedSiteKey finds the origin of an admitted site in a request's context.
type AdmittedSiteKey struct{}

// AllowSite lets the scripts of one other site read an answer.
func AllowSite(h http.Header, origin string) {
	h.Set(AllowOrigin, origin)
	h.Set("Access-Control-Expose-Headers", "Retry-After, Idempotent-Replayed")
	h.Add("Vary", "Origin")
}

// isEmbedded reports whether a request comes from the script, which follows no redirects.
func (v *Visit) isEmbedded() bool { return strings.HasPrefix(v.R.URL.Path, "/embed/") }
