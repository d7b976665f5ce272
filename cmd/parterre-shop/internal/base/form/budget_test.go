package form

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

const (
	mib     = 1 << 20
	maxBody = 8 * mib
)

// upload is a file of unknown length that is on its way to a shop.
type upload struct {
	to      *io.PipeWriter
	status  chan int
	release func()
}

func beginUpload(t *testing.T, s *Share) *upload {
	from, to := io.Pipe()
	t.Cleanup(func() { _ = to.Close() })
	u := &upload{to: to, status: make(chan int, 1)}
	r := httptest.NewRequest("POST", "/", from)
	r.Header.Set("Content-Type", inParts)
	go func() {
		release, refused := s.Read(httptest.NewRecorder(), r, Upload(maxBody))
		u.release = release
		_ = from.Close()
		if refused != nil {
			u.status <- refused.Status
		} else {
			u.status <- http.StatusOK
		}
	}()
	_, _ = io.WriteString(to, "--b\r\nContent-Disposition: form-data; name=a; filename=a\r\n\r\n")
	return u
}

// send returns when so many more bytes are counted, or the upload is refused.
func (u *upload) send(bytes int) *upload {
	_, _ = u.to.Write(make([]byte, bytes))
	_, _ = u.to.Write(nil) // waits for the next read
	return u
}

func (u *upload) endsWith(t *testing.T, want int) *upload {
	t.Helper()
	_, _ = io.WriteString(u.to, "\r\n--b--")
	_ = u.to.Close()
	if got := <-u.status; got != want {
		t.Fatalf("status %d, want %d", got, want)
	}
	return u
}

func TestABodyCountsUntilItIsReleased(t *testing.T) {
	shop := NewBudget(maxBody, 2).NewShare()
	first := beginUpload(t, shop).send(7*mib).endsWith(t, http.StatusOK)
	beginUpload(t, shop).send(7*mib).endsWith(t, http.StatusServiceUnavailable).release()
	first.release()
	beginUpload(t, shop).send(7*mib).endsWith(t, http.StatusOK)
}

func TestOfTwoHalfReadBodiesOneArrives(t *testing.T) {
	shop := NewBudget(maxBody, 2).NewShare()
	first, second := beginUpload(t, shop).send(4*mib), beginUpload(t, shop).send(4*mib)
	first.send(3*mib).endsWith(t, http.StatusServiceUnavailable)
	second.send(3*mib).endsWith(t, http.StatusOK)
}

// fill begins more uploads than a shop has room for, and leaves them half-read.
func fill(t *testing.T, shop *Share) {
	for _, bytes := range []int{7 * mib, 7 * mib, 3 * mib, 2 * mib, 2 * mib} {
		beginUpload(t, shop).send(bytes - 100)
	}
}

func TestOneShopNeverStopsAnother(t *testing.T) {
	for _, shops := range []int{2, 3, 1000} {
		budget := NewBudget(maxBody, shops)
		fill(t, budget.NewShare())
		beginUpload(t, budget.NewShare()).send(maxBody-100).endsWith(t, http.StatusOK)
	}
}

func TestAllOtherShopsLeaveAShopItsOwnPart(t *testing.T) {
	const shops, own = 8, 2 * maxBody / 8
	budget := NewBudget(maxBody, shops)
	for range shops - 1 {
		fill(t, budget.NewShare())
	}
	last := budget.NewShare()
	beginUpload(t, last).send(freeBytes+own+mib).endsWith(t, http.StatusServiceUnavailable) // the reserve is used up
	beginUpload(t, last).send(freeBytes+own-100).endsWith(t, http.StatusOK)
	beginUpload(t, last).send(freeBytes-100).endsWith(t, http.StatusOK)
}
