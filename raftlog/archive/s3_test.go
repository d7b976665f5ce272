package archive

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

// s3 is a bucket that behaves as the Amazon S3 API Reference says, without a network:
//
//   - ListObjectsV2: a page has at most 1,000 names, and the next one needs its token. Each takes pageTime.
//   - PutObject: with Object Lock, "Content-MD5 or x-amz-sdk-checksum-algorithm header is required", for parts too.
//   - Error responses: 503 SlowDown may answer any request, and asks for another attempt.
type s3 struct {
	objects   http.Handler
	pageTime  time.Duration
	locked    bool
	slowsDown int64 // every request with a multiple of this number; 0 = none
	// filler is the number of pages of foreign names that come before the objects in each list of the log.
	filler, perPage int
	requests, pages atomic.Int64
	afterPage       func()

	mu          sync.Mutex
	listedAfter []string // start-after of each list of the log
}

func (s *s3) RoundTrip(r *http.Request) (*http.Response, error) {
	w, query := httptest.NewRecorder(), r.URL.Query()
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	sum := md5.Sum(body)
	hasChecksum := r.Header.Get("Content-Md5") == base64.StdEncoding.EncodeToString(sum[:])
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	r.Header.Set("Content-Length", fmt.Sprint(len(body)))
	switch {
	case s.slowsDown > 0 && s.requests.Add(1)%s.slowsDown == 0:
		refuse(w, http.StatusServiceUnavailable, "SlowDown")
	case s.locked && r.Method == http.MethodPut && !hasChecksum:
		refuse(w, http.StatusBadRequest, "InvalidRequest")
	case query.Has("list-type"):
		if !sleep(r.Context(), s.pageTime) {
			return nil, r.Context().Err()
		}
		s.list(w, r, query)
	default:
		s.objects.ServeHTTP(w, r)
	}
	return w.Result(), nil
}

// list serves one page. Its filler names are generated, since storing a month of objects would take seconds.
func (s *s3) list(w http.ResponseWriter, r *http.Request, query url.Values) {
	const token = "filler %d"
	s.pages.Add(1)
	if s.afterPage != nil {
		defer s.afterPage()
	}
	done, prefix := 0, query.Get("prefix")
	if _, err := fmt.Sscanf(query.Get("continuation-token"), token, &done); err == nil {
		query.Del("continuation-token")
	}
	if strings.HasSuffix(prefix, "/log/") {
		s.mu.Lock()
		s.listedAfter = append(s.listedAfter, query.Get("start-after"))
		s.mu.Unlock()
	}
	isEarly := strings.TrimRight(strings.TrimPrefix(query.Get("start-after"), prefix), "0") == ""
	if done >= s.filler || !strings.HasSuffix(prefix, "/log/") || !isEarly {
		r.URL.RawQuery = query.Encode()
		s.objects.ServeHTTP(w, r)
		return
	}
	fmt.Fprintf(w, "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>"+token+
		"</NextContinuationToken>", done+1)
	for n := range s.perPage {
		fmt.Fprintf(w, "<Contents><Key>%s%020d-%07d</Key></Contents>", prefix, 0, done*s.perPage+n)
	}
	fmt.Fprint(w, "</ListBucketResult>")
}

// open returns a store for the bucket under a provider's host name.
func (s *s3) open(t *testing.T, provider string) *bucket {
	t.Helper()
	backend := s3mem.New()
	s.objects = gofakes3.New(backend).Server()
	client, err := minio.New(provider, &minio.Options{
		Creds: credentials.NewStaticV4("me", "secret", ""), Region: "us-east-1", Secure: true, Transport: s,
		BucketLookup: minio.BucketLookupPath,
	})
	if err := errors.Join(err, backend.CreateBucket("backups")); err != nil {
		t.Fatal(err)
	}
	return &bucket{client: client, name: "backups"}
}

// unknownLength hides the length of the content, as for a snapshot.
func unknownLength(text string) io.Reader { return io.MultiReader(strings.NewReader(text)) }

func TestABucketWithObjectLockTakesSegmentsAndSnapshots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := (&s3{locked: true, slowsDown: 2}).open(t, "s3.example")
		err := errors.Join(Try(t.Context(), store), store.Put(t.Context(), "segment", strings.NewReader("entries")),
			store.Put(t.Context(), "snapshot", unknownLength("state")))
		if err != nil {
			t.Fatal(err)
		}
		names, err := store.List(t.Context(), "", "")
		if err != nil || !slices.Equal(names, []string{"segment", "snapshot"}) {
			t.Errorf("listed %v, %v", names, err)
		}
	})
}

func TestGooglesBucketsStillTakeSnapshots(t *testing.T) {
	store := (&s3{}).open(t, "storage.googleapis.com") // only its name: the double answers
	if err := store.Put(t.Context(), "snapshot", unknownLength("state")); err != nil {
		t.Error(err)
	}
}

func TestAListThatIsCutOffIsAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	store := (&s3{filler: 5, perPage: 1000, afterPage: cancel}).open(t, "s3.example")
	if names, err := store.List(ctx, "c/0/log", ""); err == nil {
		t.Errorf("%d of 5000 names count as all", len(names))
	}
}

// After all nodes restart, no node remembers where the archive ends. A month of segments fills 260 pages.
func TestAnArchiveWithManySlowPagesGoesOn(t *testing.T) {
	const pages = 260
	far := &s3{pageTime: time.Second, filler: pages, perPage: 10, slowsDown: 50} // S3 may send fewer than 1,000
	play(t, Options{Store: far.open(t, "s3.example")}, func(s *stage) {
		s.log.sell(5)
		time.Sleep(10 * time.Minute)
		if archived := s.replicas[0].Archived(); archived != s.log.committed() || s.metric(0, "failures_total") > 0 {
			t.Fatalf("%d of %d entries are archived after %d pages", archived, s.log.committed(), far.pages.Load())
		}

		before := far.pages.Load() // a snapshot exists by now and shows where to start listing
		s.replicas[0].archived.Store(0)
		s.log.sell(5)
		s.lead(1, 2)
		time.Sleep(time.Minute)
		if archived := s.replicas[1].Archived(); archived != s.log.committed() || far.pages.Load()-before >= pages {
			t.Errorf("%d of %d entries are archived after %d pages", archived, s.log.committed(), far.pages.Load()-before)
		}
	})
}
