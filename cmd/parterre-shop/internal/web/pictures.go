package web

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
)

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
