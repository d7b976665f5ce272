package venue

import (
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
)

const previewPurpose = "preview"

// Preview returns the value of a cookie with which a browser sees a closed shop as if it were open.
func (h *House) Preview() string {
	return h.Post.Store.Link(previewPurpose, strconv.FormatInt(time.Now().Add(cookies.Preview.Lasts).Unix(), 10))
}

// IsPreview reports whether a value comes from Preview, and has not expired.
func (h *House) IsPreview(value string) bool {
	end, isSigned := h.Post.Store.ReadLink(previewPurpose, value)
	seconds, _ := strconv.ParseInt(end, 10, 64) // 0 has expired
	return isSigned && time.Now().Unix() < seconds
}
