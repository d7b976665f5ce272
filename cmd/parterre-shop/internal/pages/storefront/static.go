package storefront

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// staticRoutes returns the routes of what is the same for all buyers.
func (s *Server) staticRoutes() (all []Route) {
	add := func(name string, file []byte) {
		all = append(all, Route{Anybody, NoEvents, "GET /" + name, linked, serveFile(name, file)})
	}
	entries, _ := fs.ReadDir(staticFiles, "static") // they are part of the program
	for _, entry := range entries {
		file, _ := staticFiles.ReadFile("static/" + entry.Name())
		add(entry.Name(), s.dress(entry.Name(), file))
	}
	if s.Look.Typeface != nil {
		add("typeface.woff2", s.Look.Typeface)
	}
	return all
}

// serveFile returns a handler that sends a file, compressed if the browser allows it.
func serveFile(name string, file []byte) func(*visit) error {
	packed, tag := pack(file), fmt.Sprintf(`W/"%.8x"`, sha256.Sum256(file))
	media := cmp.Or(mime.TypeByExtension(path.Ext(name)), http.DetectContentType(file))
	return func(v *visit) error {
		h, sent := v.w.Header(), file
		h.Set("Cache-Control", "public, max-age=300")
		h.Set("Content-Type", media)
		h.Set("ETag", tag)
		h.Set("Vary", "Accept-Encoding")
		if name == "embed.js" { // browsers ask for that before they run another site's module
			h.Set(allowOrigin, "*")
		}
		if form.AcceptsGzip(v.r) && len(packed) < len(file) {
			h.Set("Content-Encoding", "gzip")
			sent = packed
		}
		http.ServeContent(v.w, v.r, name, time.Time{}, bytes.NewReader(sent))
		return nil
	}
}

// sendPicture sends a size of a show's picture. Its address changes with its content, so browsers keep it for ever.
func (v *visit) sendPicture() error {
	side, _ := strconv.Atoi(strings.TrimSuffix(v.r.PathValue("file"), ".jpg")) // 0 is no size
	file, err := v.Catalog.Picture(v.r.Context(), v.r.PathValue("picture"), side)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		http.NotFound(v.w, v.r)
	case err != nil:
		http.Error(v.w, "The picture cannot be read now.", http.StatusServiceUnavailable)
	default:
		v.w.Header().Set("Content-Length", strconv.Itoa(len(file)))
		v.w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		return v.sendFile("image/jpeg", file, nil)
	}
	return nil
}
