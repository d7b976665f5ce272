package web

import (
	"net/http"
	"strings"
)

// shareImmutable lets proxies cache a hall's layout, too, if its address has the right hash. Nodes allow that to
// browsers only, but the shop shows the hall to every visitor who can learn the hash.
func shareImmutable(answer *http.Response) {
	rest, isPrivate := strings.CutPrefix(answer.Header.Get("Cache-Control"), "private,")
	if isPrivate && strings.HasSuffix(rest, "immutable") && publicPaths.MatchString(answer.Request.URL.Path) {
		answer.Header.Set("Cache-Control", "public,"+rest)
	}
}
