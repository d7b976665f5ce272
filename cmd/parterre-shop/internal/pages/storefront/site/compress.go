package site

import (
	"bytes"
	"net/http"
	"strconv"
	"sync"

	"github.com/klauspost/compress/gzip"
)

// mayLeakByLength reports whether another site could find a page's secrets by its compressed length (BREACH). Cookies
// bring secrets into a page, and pages repeat their address. Without cookies a page has only new secrets, or its
// address is a secret itself. A query counts even from the shop's own pages, which reload themselves with it. The link
// to a cart always counts: the service worker repeats requests for any address below /o/, and a browser may call these
// same-origin, whichever site began them.
func mayLeakByLength(r *http.Request, shown *View) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	return shown.Cart != nil || hasCookies(r) && (r.URL.RawQuery != "" || site != "same-origin" && site != "none")
}

var compressors = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// EncodePage returns a page's body, compressed if that is allowed, and sets the headers that describe it.
func EncodePage(h http.Header, page []byte, mayCompress bool) []byte {
	h.Add("Vary", "Accept-Encoding")
	if mayCompress {
		page = Compress(page)
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Length", strconv.Itoa(len(page)))
	return page
}

// Compress compresses a page or a file.
func Compress(file []byte) []byte {
	var packed bytes.Buffer
	w := compressors.Get().(*gzip.Writer)
	defer compressors.Put(w)
	w.Reset(&packed)
	_, _ = w.Write(file) // a buffer takes everything
	_ = w.Close()
	return packed.Bytes()
}
