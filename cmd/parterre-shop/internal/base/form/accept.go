package form

import (
	"net/http"
	"regexp"
	"slices"
)

// gzipCoding matches a value of Accept-Encoding that has gzip, unless its weight is 0.
var gzipCoding = regexp.MustCompile(`(?i)(^|,)\s*gzip\s*(;\s*q=(1|0\.0*[1-9])[\d.]*\s*)?(,|$)`)

// AcceptsGzip reports whether the answer to a request may be compressed with gzip.
func AcceptsGzip(r *http.Request) bool {
	return slices.ContainsFunc(r.Header.Values("Accept-Encoding"), gzipCoding.MatchString)
}
