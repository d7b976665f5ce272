package session

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
)

const previewPurpose = "preview"

// Preview returns the value of a cookie with which a browser sees a closed shop as if it were open.
func (s *Sessions) Preview(user *User) string {
	until := time.Now().Add(cookies.Preview.Lasts).Unix()
	return s.Store.Link(previewPurpose, fmt.Sprintf("%d-%s", until, user.session))
}

// IsPreview reports whether a value comes from Preview, has not expired, and is of a planner who is still signed in.
func (s *Sessions) IsPreview(ctx context.Context, value string) bool {
	content, isSigned := s.Store.ReadLink(previewPurpose, value)
	until, session, _ := strings.Cut(content, "-")
	seconds, _ := strconv.ParseInt(until, 10, 64) // 0 has expired
	if !isSigned || time.Now().Unix() >= seconds {
		return false
	}
	_, err := s.Lender(ctx, lentSession+session, "planner")
	return err == nil
}
