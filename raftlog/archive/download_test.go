package archive

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// openServer opens the bucket "backups" of a server, and closes that server after the test.
func openServer(t *testing.T, server *httptest.Server) Store {
	t.Helper()
	t.Cleanup(server.Close)
	t.Setenv("AWS_ACCESS_KEY_ID", "me")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	store, err := Open("s3://backups?region=us-east-1&insecure=true&endpoint=" + server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// serveObject answers a GET, also for a range.
func serveObject(w http.ResponseWriter, r *http.Request, etag, content string) {
	w.Header().Set("ETag", `"`+etag+`"`)
	http.ServeContent(w, r, "", time.Now(), strings.NewReader(content))
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
}

// breaking ends the connection after so many bytes of a body.
type breaking struct {
	http.ResponseWriter
	after int
}

func (w breaking) Write(b []byte) (int, error) {
	if len(b) <= w.after {
		return w.ResponseWriter.Write(b)
	}
	_, _ = w.ResponseWriter.Write(b[:w.after])
	_ = http.NewResponseController(w.ResponseWriter).Flush()
	panic(http.ErrAbortHandler)
}

func readObject(t *testing.T, from Store) (string, error) {
	object, err := from.Get(t.Context(), "object")
	if err != nil {
		return "", err
	}
	defer object.Close()
	content, err := io.ReadAll(object)
	return string(content), err
}

func TestADownloadThatBreaksIsResumedOrFails(t *testing.T) {
	const content = "the entries of a segment"
	for name, test := range map[string]struct {
		after        int // bytes of each answer
		changes      bool
		ignoresRange bool
		requests     int64
		isWhole      bool
	}{
		"never":                      {after: 100, requests: 1, isWhole: true},
		"again and again":            {after: 4, requests: 6, isWhole: true},
		"before each first byte":     {after: 0, requests: 1 + maxResumes},
		"and the object is replaced": {after: 20, changes: true, requests: 2},
		"at a store without ranges":  {after: 20, ignoresRange: true, requests: 2},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64
			store := openServer(t, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				etag := "first"
				if requests.Add(1) > 1 && test.changes {
					etag = "second"
				}
				if test.ignoresRange {
					r.Header.Del("Range")
				}
				serveObject(breaking{w, test.after}, r, etag, content)
			})))

			got, err := readObject(t, store)
			if (err == nil) != test.isWhole || (got == content) != test.isWhole || requests.Load() != test.requests {
				t.Errorf("%d requests have read %q, %v", requests.Load(), got, err)
			}
		})
	}
}

func TestADownloadThatStallsIsResumed(t *testing.T) {
	const content = "the entries of a segment"
	store := openServer(t, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Range") != "" {
			serveObject(w, r, "first", content)
			return
		}
		w.Header().Set("ETag", `"first"`)
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		w.Header().Set("Content-Length", fmt.Sprint(len(content)))
		fmt.Fprint(w, content[:4])
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	})))
	object, err := store.Get(t.Context(), "object")
	if err != nil {
		t.Fatal(err)
	}
	defer object.Close()
	object.(*download).silence = 200 * time.Millisecond

	if got, err := io.ReadAll(object); err != nil || string(got) != content {
		t.Errorf("read %q, %v", got, err)
	}
}

func TestOnlyAMissingObjectDoesNotExist(t *testing.T) {
	for code, status := range map[string]int{"NoSuchKey": 404, "NoSuchBucket": 404, "AccessDenied": 403} {
		store := openServer(t, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			refuse(w, status, code)
		})))
		if _, err := store.Get(t.Context(), "object"); err == nil || errors.Is(err, fs.ErrNotExist) != (code == "NoSuchKey") {
			t.Errorf("reading, %s: %v", code, err)
		}
		// Google answers NoSuchKey where Amazon reports success.
		if err := store.Delete(t.Context(), "object"); (err == nil) != (code == "NoSuchKey") {
			t.Errorf("deleting, %s: %v", code, err)
		}
	}
}
