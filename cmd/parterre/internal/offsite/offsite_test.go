package offsite

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/parterre/parterre/raftlog/archive"
)

var sentAt = time.Date(2027, 3, 1, 19, 40, 0, 0, time.UTC)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func placeIn(t *testing.T, dir string) Place {
	dir, err := filepath.Abs(dir)
	check(t, err)
	store, err := archive.Open("file://" + dir)
	check(t, err)
	return Place{store}
}

// fixtureKey returns the recovery key of testdata/format1.
func fixtureKey(t *testing.T) *age.X25519Identity {
	text, err := os.ReadFile("testdata/format1/recovery-key.txt")
	check(t, err)
	key, err := age.ParseX25519Identity(strings.TrimSpace(string(text)))
	check(t, err)
	return key
}

func sampleCopy() *Copy {
	return &Copy{
		About: About{
			Format: 1, Version: "1.0.0", Settings: map[string]string{"node": "n1"}, HasShop: true,
			Object:  "server/n1/2027-03-01T194000Z.age",
			ShopURL: "https://tickets.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
		},
		Files: []File{
			{Name: ShopKeys, User: "parterre-shop", Group: "parterre-shop", Mode: 0o600, Content: []byte("keys")},
			{Name: "settings/texts", User: "root", Group: "root", Mode: fs.ModeDir | 0o755, Content: []byte{}},
			{Name: "settings/texts/für.txt", User: "root", Group: "parterre-shop", Mode: 0o640, Content: []byte("text")},
		},
	}
}

func send(t *testing.T, p Place, c *Copy) error {
	database := filepath.Join(t.TempDir(), "database")
	check(t, os.WriteFile(database, []byte("orders"), 0o600))
	return p.Send(t.Context(), Name{"n1", sentAt}, fixtureKey(t).Recipient(), c, database)
}

func TestANewCopyAndAStoredCopyOpenWhole(t *testing.T) {
	fresh := placeIn(t, t.TempDir())
	key := fixtureKey(t)
	check(t, errors.Join(fresh.Claim(t.Context(), key.Recipient()), send(t, fresh, sampleCopy())))

	for _, p := range []Place{fresh, placeIn(t, "testdata/format1")} {
		var database []byte
		got, err := p.Read(t.Context(), Name{"n1", sentAt}, key, func(r io.Reader) (err error) {
			database, err = io.ReadAll(r)
			return err
		})
		check(t, err)
		owner, err := p.Owner(t.Context(), key.Recipient())
		check(t, err)
		if !reflect.DeepEqual(got, sampleCopy()) || string(database) != "orders" || owner != ThisInstallation {
			t.Errorf("read %+v with %q; the owner is %d", got, database, owner)
		}
	}
}

// cuttingStore loses the last byte of each object.
type cuttingStore struct{ archive.Store }

func (s cuttingStore) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := s.Store.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	defer object.Close()

	all, err := io.ReadAll(object)
	if err != nil {
		return nil, err
	}
	return io.NopCloser(bytes.NewReader(all[:len(all)-1])), nil
}

func TestDamagedCopiesAreRefused(t *testing.T) {
	p, name := placeIn(t, t.TempDir()), Name{"n1", sentAt}
	cutting := Place{cuttingStore{p}}
	if cutting.Try(t.Context()) == nil || send(t, cutting, sampleCopy()) == nil {
		t.Error("a store that loses bytes was accepted")
	}
	if names, _ := p.Names(t.Context(), sentAt); len(names) > 0 {
		t.Errorf("the damaged copy stays: %v", names)
	}
	check(t, send(t, p, sampleCopy()))
	if _, err := cutting.Read(t.Context(), name, fixtureKey(t), nil); err == nil {
		t.Error("a cut copy was read")
	}
	check(t, send(t, p, &Copy{Files: []File{{Name: "settings/../outside"}}}))
	if _, err := p.Read(t.Context(), name, fixtureKey(t), nil); err == nil {
		t.Error("a file outside the settings was read")
	}
}

func TestPruningKeepsTwoDaysOfHoursAndThenOneCopyADay(t *testing.T) {
	dir := t.TempDir()
	p, sent := placeIn(t, dir), Name{"n4", sentAt}
	create := func(name string) {
		file := filepath.Join(dir, name)
		check(t, errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600)))
	}
	for hours := range time.Duration(10 * 24) {
		create(Name{"n4", sentAt.Add(-hours * time.Hour)}.String())
	}
	create("server/n4/notes.age")
	create(Name{"n1", sentAt.Add(-20 * day)}.String())
	create(Name{"n1", sentAt.Add(-21 * day)}.String())
	create(Name{"n2", sentAt.Add(400 * day)}.String())
	for _, c := range []struct {
		days      int
		hasShop   bool
		own, gone int
	}{{0, true, 48 + 8, 2}, {5, false, 48 + 3, 1}, {1, true, 48, 0}} {
		check(t, p.Prune(t.Context(), sent, c.days, c.hasShop))
		names, err := p.Names(t.Context(), sentAt)
		check(t, err)
		counts := map[string]int{}
		for _, name := range names {
			counts[name.Node]++
		}
		if names[0] != sent || counts["n4"] != c.own || counts["n1"] != c.gone {
			t.Errorf("%+v leaves %v, with %s first", c, counts, names[0])
		}
	}
	check(t, os.Remove(filepath.Join(dir, "server/n4/notes.age")))
}

func TestTheStoresOwnerCanNeitherRenameACopyNorStopAServer(t *testing.T) {
	dir := t.TempDir()
	key := fixtureKey(t)
	ctx := t.Context()
	p := placeIn(t, dir)
	later := Name{"n1", sentAt.Add(day)}
	duplicate := func(from, to string) { check(t, os.Link(filepath.Join(dir, from), filepath.Join(dir, to))) }
	check(t, send(t, p, sampleCopy()))

	duplicate(Name{"n1", sentAt}.String(), later.String())
	if _, err := p.Read(ctx, later, key, nil); err == nil {
		t.Error("an old copy passes for a new copy")
	}

	check(t, p.MarkReplaced(ctx, key.Recipient(), "former", ""))
	check(t, p.MarkReplaced(ctx, key.Recipient(), "running", "n1"))
	duplicate(replacedPrefix+"former", replacedPrefix+"running")
	for host, want := range map[[2]string]bool{{"former", "n2"}: true, {"running", "n1"}: true, {"running", "n2"}: false} {
		got, err := p.IsReplaced(ctx, key.Recipient(), host[0], host[1])
		check(t, err)
		if got != want {
			t.Errorf("%s is replaced: %t", host, got)
		}
	}
}

func TestACopyNamesTheLinkedDirectoriesThatItLacks(t *testing.T) {
	dir, c := t.TempDir(), &Copy{}
	link := filepath.Join(dir, "fonts")
	check(t, errors.Join(os.Symlink(t.TempDir(), link), os.Mkdir(filepath.Join(dir, "texts"), 0o700)))
	check(t, c.AddSettings(dir, func(string) bool { return false }))
	if !reflect.DeepEqual(c.LinkedDirectories, []string{link}) {
		t.Errorf("it names %q", c.LinkedDirectories)
	}
}

func TestAFileThatCannotBeReadIsNotAdded(t *testing.T) {
	t.Chdir(t.TempDir())
	check(t, errors.Join(os.Chmod(".", 0o755), os.WriteFile("key", []byte("secret"), 0)))

	c := &Copy{}
	add := c.Add
	if os.Geteuid() == 0 { // root can read any file
		add = func(name, file string) error { return c.AddAs("nobody", name, file) }
	}
	err := add("key", "key")
	if failed, ok := errors.AsType[*fs.PathError](err); !ok || failed.Op != "open" {
		t.Fatalf("want an error from opening the file, got %v", err)
	}
	if len(c.Files) > 0 {
		t.Errorf("the copy has %+v", c.Files)
	}
}
