package setup

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/internal/agekey"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

func mustSucceed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// newKeyFile writes a new key into a file.
func newKeyFile(t *testing.T) (*age.X25519Identity, string) {
	key, err := agekey.Generate()
	mustSucceed(t, err)

	file := filepath.Join(t.TempDir(), "key")
	mustSucceed(t, os.WriteFile(file, []byte(key.String()+"\n"), 0o600))
	return key, file
}

// backupPlace is an address with the copies of an installation, and with clusters that have one snapshot each.
type backupPlace struct {
	offsite.Place
	t            *testing.T
	address      string
	recovery     *age.X25519Identity
	recoveryFile string
	own          *disk.Keys
}

var copySentAt = time.Date(2026, 3, 1, 19, 0, 0, 0, time.UTC)

func newBackupPlace(t *testing.T) *backupPlace {
	p := &backupPlace{t: t, address: "file://" + t.TempDir()}
	p.recovery, p.recoveryFile = newKeyFile(t)

	derived, err := deriveArchiveKey(p.recovery.Recipient())
	mustSucceed(t, err)
	p.own, err = disk.ParseKeys([]byte(derived))
	mustSucceed(t, err)
	p.Store, err = archive.Open(p.address)
	mustSucceed(t, err)
	return p
}

// idOf returns the id of the cluster with a letter from a to f.
func idOf(letter string) string { return strings.Repeat(letter, 32) }

// add adds a cluster whose last entry is some minutes younger than the copy.
func (p *backupPlace) add(letter string, keys *disk.Keys, minutes time.Duration) {
	name := fmt.Sprintf("%s/0/snapshot/%020d-1-%013d", idOf(letter), 9, copySentAt.Add(minutes*time.Minute).UnixMilli())
	mustSucceed(p.t,
		archive.PutCluster(p.t.Context(), p, archive.Cluster{ID: idOf(letter), Partitions: 1}),
		archive.Encrypted(p, keys).Put(p.t.Context(), name, strings.NewReader("state")))
}

// sendCopy stores a copy that names the cluster a.
func (p *backupPlace) sendCopy(settings map[string]string) {
	content := &offsite.Copy{About: offsite.About{Cluster: idOf("a"), Settings: settings}}
	name := offsite.Name{Node: "n1", At: copySentAt}
	mustSucceed(p.t, p.Send(p.t.Context(), name, p.recovery.Recipient(), content, ""))
}

func TestARestoreTakesOnlyTheClusterThatTheCopyOrTheOperatorNames(t *testing.T) {
	_, strangersFile := newKeyFile(t)
	strangers, err := disk.LoadKeys(strangersFile)
	mustSucceed(t, err)
	encrypting := map[string]string{node.ArchiveKeySetting: "/etc/parterre/archive.key"}

	for name, c := range map[string]struct {
		isCopyPlain, hasNoCopy bool
		fill                   func(p *backupPlace)
		named                  string
		want, wantRefusal      string
		wantsPlain             bool
	}{
		"planted archives": {want: "a", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", nil, 9)
			p.add("c", strangers, 9)
		}},
		"a plain archive in the cluster's place": {want: "a", fill: func(p *backupPlace) { p.add("a", nil, 5) }},
		"an ancestor, after a recovery and its copy": {want: "a", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", p.own, -5)
		}},
		"a successor without a copy": {wantRefusal: "may be later", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", p.own, 9)
		}},
		"a successor that went back": {wantRefusal: "may be later", fill: func(p *backupPlace) {
			p.add("a", p.own, 9)
			p.add("b", p.own, 5)
		}},
		"a successor that went back, and has sold nothing": {wantRefusal: "may be later", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", p.own, -5)
			successor := archive.Cluster{ID: idOf("b"), Partitions: 1, Origin: []byte(`{"cluster":"` + idOf("a") + `"}`)}
			mustSucceed(p.t, archive.PutCluster(p.t.Context(), p, successor))
		}},
		"a successor that the operator names": {named: "b", want: "b", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", p.own, 9)
		}},
		"an unfinished restore": {want: "a", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", p.own, 9)
			mustSucceed(p.t, p.MarkUnfinished(p.t.Context(), p.recovery.Recipient(), idOf("b")))
		}},
		"a replaced cluster": {wantRefusal: "missing or replaced", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
			p.add("b", p.own, 9)
			mustSucceed(p.t, p.MarkReplaced(p.t.Context(), p.recovery.Recipient(), idOf("a"), ""))
		}},
		"only another cluster": {wantRefusal: "missing or replaced", fill: func(p *backupPlace) { p.add("b", p.own, 9) }},
		"no copy": {hasNoCopy: true, wantRefusal: "no hourly copy", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
		}},
		"a nightly backup, which has no copy": {hasNoCopy: true, named: "a", want: "a", fill: func(p *backupPlace) {
			p.add("a", p.own, 5)
		}},
		"a plain archive with its copy": {isCopyPlain: true, want: "a", wantsPlain: true, fill: func(p *backupPlace) {
			p.add("a", nil, 5)
		}},
		"a plain archive and a planted one": {isCopyPlain: true, wantRefusal: "may be later", fill: func(p *backupPlace) {
			p.add("a", nil, 5)
			p.add("b", nil, 9)
		}},
		"the encrypted successor of a plain archive": {isCopyPlain: true, named: "b", want: "b", fill: func(p *backupPlace) {
			p.add("a", nil, 5)
			p.add("b", p.own, 9)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newBackupPlace(t)
			c.fill(p)
			if c.isCopyPlain {
				p.sendCopy(nil)
			} else if !c.hasNoCopy {
				p.sendCopy(encrypting)
			}

			access := archiveAccess{recoveryKeyFile: p.recoveryFile}
			chosen, err := access.openOne(t.Context(), io.Discard, p.address+"/"+idOf(c.named))
			if c.wantRefusal != "" {
				if err == nil || !strings.Contains(err.Error(), c.wantRefusal) {
					t.Fatalf("got %s, %v", chosen.address, err)
				}
				return
			}

			mustSucceed(t, err)
			if chosen.address != p.address+"/"+idOf(c.want) || (chosen.keys == nil) != c.wantsPlain {
				t.Errorf("got %s, and keys: %t", chosen.address, chosen.keys != nil)
			}
		})
	}
}

func TestVerifyingFailsIfTheCopysClusterIsMissingOrPlain(t *testing.T) {
	p := newBackupPlace(t)
	p.sendCopy(map[string]string{node.ArchiveKeySetting: "/etc/parterre/archive.key"})
	verify := func(keyFile, want string) {
		t.Helper()
		var text strings.Builder
		std := cli.Streams{Out: &text, Err: &text}
		args := []string{"verify", "--archive", p.address, "--recovery-key-file", keyFile}
		code := cli.Run(t.Context(), newBackup(std), args, std)
		if code != cli.ExitFailure || !strings.Contains(text.String(), want) {
			t.Errorf("want %q, got exit code %d:\n%s", want, code, &text)
		}
	}

	p.add("b", nil, 9)
	verify(p.recoveryFile, "no archive of this installation's cluster "+idOf("a"))
	p.add("a", nil, 5)
	verify(p.recoveryFile, "an object is not encrypted")
	p.add("c", p.own, 9)
	verify(p.recoveryFile, "a restore would refuse this address")

	_, otherKey := newKeyFile(t)
	mustSucceed(t, p.Claim(t.Context(), p.recovery.Recipient()))
	verify(otherKey, "--recovery-key-file: this recovery key is not that of the backups")
}

func TestNoPlainBackupBeginsBesideAnAncestorsEncryptedArchive(t *testing.T) {
	p := newBackupPlace(t)
	p.add("a", p.own, 5)

	successor := archive.Cluster{ID: idOf("b"), Partitions: 1, Origin: []byte(`{"cluster":"` + idOf("a") + `"}`)}
	err := (&backupConfig{}).checkMayAdd(t.Context(), p, successor, nil)
	if err == nil || !strings.Contains(err.Error(), "encrypted archive of this cluster or an ancestor") {
		t.Errorf("got %v", err)
	}
}

func TestVerifyingNamesTheClusterThatWasMadeFromAnArchive(t *testing.T) {
	all := []openedArchive{
		{Cluster: archive.Cluster{ID: "a"}},
		{Cluster: archive.Cluster{ID: "b", Origin: []byte(`{"cluster":"a"}`)}},
	}
	for id, want := range map[string]string{
		"a": "The cluster b was restored or recovered from this one. Orders since then are not in this archive.",
		"b": "may still be on their way",
	} {
		if got := whereLaterOrdersAre(id, all); !strings.Contains(got, want) {
			t.Errorf("%s: %s", id, got)
		}
	}
}

func TestOnlyAnEncryptedNightlyBackupGetsTheNodesKeys(t *testing.T) {
	encrypted, plain := newBackupPlace(t), newBackupPlace(t)
	encrypted.add("a", encrypted.own, 0)
	plain.add("a", nil, 0)
	nightly := filepath.Dir(backupAddress(plain.address).directory())

	for address, want := range map[string]bool{
		encrypted.address: true, encrypted.address + "/" + idOf("a"): true, plain.address: false,
		"file://" + nightly + "/missing": false,
	} {
		if got := isEncryptedBelow(nightly, backupAddress(address)); got != want {
			t.Errorf("%s: %v", address, got)
		}
	}
	if isEncryptedBelow(t.TempDir(), backupAddress(encrypted.address)) {
		t.Error("a backup elsewhere counts as nightly")
	}
}
