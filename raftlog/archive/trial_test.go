package archive

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// undeletable is a store whose credentials may not delete.
type undeletable struct{ Store }

func (undeletable) Delete(context.Context, string) error { return fs.ErrPermission }

func TestATrialFailsWhereShippingWould(t *testing.T) {
	share := directory(t.TempDir())
	encrypted := Encrypted(share, newKeys(t))
	for _, name := range []string{"id/" + clusterFile, "id/0/snapshot/" + (&snapshot{index: 7, term: 1, millis: 1}).name()} {
		if err := encrypted.Put(t.Context(), name, strings.NewReader("seats")); err != nil {
			t.Fatal(err)
		}
	}

	for name, c := range map[string]struct {
		Options
		archived uint64
		want     error
	}{
		"the leader's archive":   {Options{Store: encrypted}, 7, nil},
		"an older copy of it":    {Options{Store: encrypted}, 8, errApart},
		"an empty directory":     {Options{Store: directory(t.TempDir())}, 7, errApart},
		"a missing directory":    {Options{Store: share + "/missing"}, 0, fs.ErrNotExist},
		"no key":                 {Options{Store: share}, 7, ErrEncrypted},
		"another key":            {Options{Store: Encrypted(share, newKeys(t))}, 7, ErrEncrypted},
		"no right to delete":     {Options{Store: undeletable{encrypted}, Keep: DefaultKeep}, 7, fs.ErrPermission},
		"and no need to, either": {Options{Store: undeletable{encrypted}}, 7, nil},
	} {
		s := &Shipper{Options: c.Options, Cluster: "id"}
		if err := s.Try(t.Context(), "n2", c.archived); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestATrialLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	s := &Shipper{Options: Options{Store: directory(dir)}, Cluster: "id"}
	if err := s.Try(t.Context(), "n1", 0); err != nil {
		t.Fatal(err)
	}

	left, err := filepath.Glob(dir + "/*")
	if want := []string{filepath.Join(dir, unfinishedDir)}; err != nil || !slices.Equal(left, want) {
		t.Errorf("left %q, %v", left, err)
	}
}
