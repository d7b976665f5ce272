package archive

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/iotest"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// newS3 returns the address of a bucket on a server that rejects some requests without executing them.
func newS3(t *testing.T, fails func(n int64) bool) string {
	t.Setenv("AWS_ACCESS_KEY_ID", "me")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	backend := s3mem.New()
	if err := backend.CreateBucket("backups"); err != nil {
		t.Fatal(err)
	}
	s3 := gofakes3.New(backend).Server()
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fails(requests.Add(1)) {
			http.Error(w, "", http.StatusServiceUnavailable)
			return
		}
		s3.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	t.Cleanup(http.DefaultTransport.(*http.Transport).CloseIdleConnections)
	return "s3://backups/all?region=us-east-1&insecure=true&endpoint=" + strings.TrimPrefix(server.URL, "http://")
}

func TestEveryStoreDoesTheSame(t *testing.T) {
	half := func(n int64) bool { return n%2 == 1 }
	never := func(int64) bool { return false }
	for name, address := range map[string]string{
		"directory": "file://" + t.TempDir(), "S3": newS3(t, never), "S3 that fails half of all calls": newS3(t, half),
	} {
		t.Run(name, func(t *testing.T) { checkStore(t, address) })
	}
}

func checkStore(t *testing.T, address string) {
	ctx := t.Context()
	s, err := Open(address)
	if err != nil {
		t.Fatal(err)
	}
	if names, err := s.List(ctx, "c/0/log", ""); err != nil || len(names) > 0 {
		t.Errorf("an empty store lists %v, %v", names, err)
	}
	if _, err := s.Get(ctx, "c/none"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an object that is not there: %v", err)
	}
	for i := range 3 {
		if err := s.Put(ctx, fmt.Sprintf("c/0/log/%d", i), strings.NewReader(fmt.Sprint(i))); err != nil {
			t.Fatal(err)
		}
	}
	broken := io.MultiReader(strings.NewReader("some"), iotest.ErrReader(errors.New("the disk failed")))
	if err := s.Put(ctx, "c/0/log/4", broken); err == nil {
		t.Error("a content that cannot be read was written")
	}
	names, err := s.List(ctx, "c/0/log", "0")
	if err != nil || !slices.Equal(names, []string{"1", "2"}) {
		t.Errorf("listed %v, %v", names, err)
	}
	if err := errors.Join(s.Delete(ctx, "c/0/log/1"), s.Delete(ctx, "c/0/log/1")); err != nil {
		t.Errorf("deleted twice: %v", err)
	}
	r, err := s.Get(ctx, "c/0/log/2")
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	if string(b) != "2" {
		t.Errorf("read %q", b)
	}
	checkFind(t, s, address)
}

func checkFind(t *testing.T, s Store, address string) {
	for _, id := range []string{"one", "two"} {
		if err := PutCluster(t.Context(), s, Cluster{ID: id, Partitions: 3}); err != nil {
			t.Fatal(err)
		}
		if _, c, err := Find(t.Context(), address); id == "one" && (err != nil || c.ID != id) || id == "two" && err == nil {
			t.Errorf("found %+v, %v, with cluster %s", c, err, id)
		}
	}
	base, query, _ := strings.Cut(address, "?")
	for _, end := range []string{"/two", "/two/"} {
		if query != "" {
			end += "?" + query
		}
		if _, c, err := Find(t.Context(), base+end); err != nil || c.ID != "two" {
			t.Errorf("by name: %+v, %v", c, err)
		}
	}
}

func TestANameMayHaveTheSignsOfAnAddress(t *testing.T) {
	for typed, want := range map[string]directory{
		"Backup #2": "/Backup #2", "100% safe": "/100% safe", "100%": "/100%", "a%20b%23": "/a b#", "why%3F": "/why?",
	} {
		if s, err := Open("file:///" + typed); err != nil || s != want {
			t.Errorf("%q opens %v: %v", typed, s, err)
		}
	}
	if s, err := Open("file:///why?"); err == nil {
		t.Errorf("the name is cut to %v", s)
	}
	cut := "file://" + t.TempDir() + "/backup"
	if _, _, err := Find(t.Context(), cut+"#2"); err == nil || !strings.Contains(err.Error(), `wrote to "`+cut+`"`) {
		t.Errorf("a restore does not say where earlier backups are: %v", err)
	}
}

func TestWhatACrashLeftIsNotListedAndIsRemovedADayLater(t *testing.T) {
	dir := t.TempDir()
	s, err := Open("file://" + dir)
	if err != nil {
		t.Fatal(err)
	}
	put := func(name string) {
		if err := s.Put(t.Context(), name, strings.NewReader("x")); err != nil {
			t.Fatal(err)
		}
	}
	put("a")
	left := filepath.Join(dir, unfinishedDir, "left")
	if err := os.WriteFile(left, []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	put("b")
	if names, err := s.List(t.Context(), "", ""); err != nil || !slices.Equal(names, []string{"a", "b"}) {
		t.Errorf("listed %v, %v", names, err)
	}
	if _, err := os.Stat(left); err != nil {
		t.Errorf("another node may still write it: %v", err)
	}
	old := time.Now().Add(-2 * unfinishedAge)
	if err := os.Chtimes(left, old, old); err != nil {
		t.Fatal(err)
	}
	put("c")
	if _, err := os.Stat(left); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("it is still there: %v", err)
	}
}

// `backup create` may run as root, and the nodes keep writing to the same directories.
func TestWhatRootWritesBelongsToTheOwnerOfTheArchive(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	const service = 12345
	dir := t.TempDir()
	s, err := Open("file://" + dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Chown(dir, service, service), s.Put(t.Context(), "c/0/snapshot/1", strings.NewReader("x"))); err != nil {
		t.Fatal(err)
	}
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err == nil && info.Sys().(*syscall.Stat_t).Uid != service {
			t.Errorf("%s belongs to another", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestAShareThatIsNotMountedIsNoArchive(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "share")
	for _, dir := range []string{missing, "/proc"} {
		s, err := Open("file://" + dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := Try(t.Context(), s); err == nil {
			t.Errorf("%s can be written", dir)
		}
	}
	if _, err := os.Stat(missing); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("it was made: %v", err)
	}
}
