package web

import (
	"bytes"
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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
)

// staticRoutes returns the routes of what is the same for all buyers.
func (s *Server) staticRoutes() (all []Route) {
	add := func(name string, file []byte) {
		all = append(all, Route{Anybody, NoEvents, "GET /" + name, linked, plainly(serveFile(name, file))})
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
func serveFile(name string, file []byte) func(*Server, http.ResponseWriter, *http.Request) {
	packed, tag := pack(file), fmt.Sprintf(`W/"%.8x"`, sha256.Sum256(file))
	media := mime.TypeByExtension(path.Ext(name))
	if media == "" {
		media = http.DetectContentType(file)
	}
	return func(_ *Server, w http.ResponseWriter, r *http.Request) {
		h, sent := w.Header(), file
		h.Set("Cache-Control", "public, max-age=300")
		h.Set("Content-Type", media)
		h.Set("ETag", tag)
		h.Set("Vary", "Accept-Encoding")
		if acceptsGzip(r) && len(packed) < len(file) {
			h.Set("Content-Encoding", "gzip")
			sent = packed
		}
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(sent))
	}
}

// sendPicture sends a size of a show's picture. Its address changes with its content, so browsers keep it for ever.
func (s *Server) sendPicture(w http.ResponseWriter, r *http.Request) {
	side, _ := strconv.Atoi(strings.TrimSuffix(r.PathValue("file"), ".jpg")) // 0 is no size
	file, err := s.Catalog.Picture(r.Context(), r.PathValue("picture"), side)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		http.NotFound(w, r)
	case err != nil:
		http.Error(w, "The picture cannot be read now.", http.StatusServiceUnavailable)
	default:
		w.Header().Set("Content-Type", "image/jpeg")
		w.Header().Set("Content-Length", strconv.Itoa(len(file)))
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		_, _ = w.Write(file) // the buyer has gone
	}
}
