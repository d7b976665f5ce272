package main

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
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
	key, err := age.GenerateX25519Identity()
	mustSucceed(t, err)

	file := filepath.Join(t.TempDir(), "key")
	mustSucceed(t, os.WriteFile(file, []byte(key.String()+"\n"), 0o600))
	return key, file
}

// Hosts of different releases must derive the same key.
func TestTheArchivesKeyFollowsFromTheRecoveryKey(t *testing.T) {
	secret, err := hex.DecodeString(strings.Repeat("42", 32))
	mustSucceed(t, err)

	recovery, err := age.ParseX25519Identity(formatIdentity(secret))
	mustSucceed(t, err)
	if want := "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"; recovery.String() != want {
		t.Errorf("the example of age's specification gives %s", recovery)
	}

	derived, err := deriveArchiveKey(recovery.Recipient())
	mustSucceed(t, err)

	const want = "AGE-SECRET-KEY-1DQ54TFHUVVPAH859C8LGLH5CYE860A4D472DJ86AK843WE3MUK4QJLMCMM"
	if !strings.HasSuffix(derived, "\n"+want+"\n") {
		t.Errorf("the key file is %q", derived)
	}

	for text, isDerived := range map[string]bool{
		derived: true,
		strings.ReplaceAll(derived, "\n", "\r\n"):            true,
		strings.Replace(derived, want, recovery.String(), 1): false,
		derived + recovery.String():                          false,
		want:                                                 false,
		"":                                                   false,
	} {
		if isDerivedKeyFile(text) != isDerived {
			t.Errorf("%q: want %t", text, isDerived)
		}
	}
}

func TestTheRecoveryKeyOpensAnArchiveWhoseKeyNoCopyHas(t *testing.T) {
	recovery, _ := newKeyFile(t)
	dir := t.TempDir()
	mustSucceed(t, os.WriteFile(filepath.Join(dir, sharedFile), []byte(recovery.Recipient().String()), 0o600))

	postQuantum, err := age.GenerateHybridIdentity()
	mustSucceed(t, err)
	_, classic := newKeyFile(t)
	hybrid := filepath.Join(dir, "hybrid.key")
	mustSucceed(t, os.WriteFile(hybrid, []byte(postQuantum.String()), 0o600))

	for _, c := range []Config{{ArchiveKeyFile: classic}, {EncryptionKeyFile: classic}, {EncryptionKeyFile: hybrid}} {
		c.settingsFile = filepath.Join(dir, "parterre.yaml")
		keys, err := c.archiveKeys()
		mustSucceed(t, err)

		sealed, err := keys.EncryptObject("name", strings.NewReader("seats"))
		mustSucceed(t, err)
		if _, err := age.Decrypt(sealed, recovery); err != nil {
			t.Errorf("%s%s: %v", c.ArchiveKeyFile, c.EncryptionKeyFile, err)
		}
	}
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
	encrypting := map[string]string{ArchiveKeySetting: "/etc/parterre/archive.key"}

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

			access := archiveAccess{recoveryKey: p.recoveryFile}
			address, keys, err := access.openOne(t.Context(), io.Discard, p.address+"/"+idOf(c.named))
			if c.wantRefusal != "" {
				if err == nil || !strings.Contains(err.Error(), c.wantRefusal) {
					t.Fatalf("got %s, %v", address, err)
				}
				return
			}

			mustSucceed(t, err)
			if address != p.address+"/"+idOf(c.want) || (keys == nil) != c.wantsPlain {
				t.Errorf("got %s, and keys: %t", address, keys != nil)
			}
		})
	}
}

func TestVerifyingFailsIfTheCopysClusterIsMissingOrPlain(t *testing.T) {
	p := newBackupPlace(t)
	p.sendCopy(map[string]string{ArchiveKeySetting: "/etc/parterre/archive.key"})
	verify := func(keyFile, want string) {
		t.Helper()
		code, text := backup(t, "verify", "--archive", p.address, "--recovery-key-file", keyFile)
		if code != cli.ExitFailure || !strings.Contains(text, want) {
			t.Errorf("want %q, got exit code %d:\n%s", want, code, text)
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

// wantBackup runs `parterre backup`, and checks its exit code and a part of its output.
func wantBackup(t *testing.T, wantCode int, want string, args ...string) {
	t.Helper()
	if code, text := backup(t, args...); code != wantCode || !strings.Contains(text, want) {
		t.Errorf("%v: want %d and %q, got exit code %d:\n%s", args, wantCode, want, code, text)
	}
}

func TestBackupCommandsAgreeWithARestoreAboutKeys(t *testing.T) {
	p := startProcesses(t, "--partitions", "2")
	p.openDrill(t)
	p.sellOrders(t, 0, 2)
	about, err := cluster.ArchivedCluster(p.Nodes[0].Dir, "")
	mustSucceed(t, err)

	create := func(t *testing.T, to *backupPlace, keyFile string, wantCode int, want string) {
		t.Helper()
		wantBackup(t, wantCode, want,
			"create", "--archive", to.address, "--data", p.Nodes[0].Dir, "--archive-key-file", keyFile)
	}
	verify := func(t *testing.T, at *backupPlace, wantCode int, want string, more ...string) {
		t.Helper()
		args := []string{"verify", "--archive", at.address, "--recovery-key-file", at.recoveryFile}
		wantBackup(t, wantCode, want, append(args, more...)...)
	}
	sendCopy := func(t *testing.T, to *backupPlace, settings map[string]string) offsite.Name {
		name := offsite.Name{Node: "n1", At: copySentAt}
		content := &offsite.Copy{About: offsite.About{Cluster: about.ID, Settings: settings}}
		mustSucceed(t, to.Send(t.Context(), name, to.recovery.Recipient(), content, ""))
		return name
	}
	_, ownKey := newKeyFile(t)

	t.Run("create mixes no keys", func(t *testing.T) {
		encrypted, plain := newBackupPlace(t), newBackupPlace(t)
		create(t, encrypted, ownKey, cli.ExitOK, "is saved")
		create(t, encrypted, "", cli.ExitFailure, "its key was not given")
		create(t, encrypted, encrypted.recoveryFile, cli.ExitFailure, "its key was not given")
		create(t, encrypted, ownKey, cli.ExitOK, "is saved")
		create(t, plain, "", cli.ExitOK, "is saved")
		create(t, plain, ownKey, cli.ExitFailure, "no restore reads both kinds")
	})

	t.Run("verify needs a copy, or the cluster's id", func(t *testing.T) {
		place := newBackupPlace(t)
		create(t, place, place.recoveryFile, cli.ExitOK, "is saved")
		verify(t, place, cli.ExitFailure, "no hourly copy")
		verify(t, place, cli.ExitOK, about.ID, "--archive", place.address+"/"+about.ID)
	})

	t.Run("verify warns of a plain archive, and checks its description", func(t *testing.T) {
		place := newBackupPlace(t)
		create(t, place, "", cli.ExitOK, "is saved")
		sendCopy(t, place, nil)
		verify(t, place, cli.ExitOK, "THIS ARCHIVE IS NOT ENCRYPTED")

		halved := about
		halved.Partitions = 1
		mustSucceed(t, archive.PutCluster(t.Context(), place, halved))
		verify(t, place, cli.ExitFailure, "description of its cluster is invalid")
		wantBackup(t, cli.ExitFailure, "description of its cluster is invalid", "verify", "--archive", place.address)
	})

	t.Run("a damaged copy blocks no restore of a named cluster", func(t *testing.T) {
		for _, isPlain := range []bool{false, true} {
			place := newBackupPlace(t)
			keyFile, wantCode, want := place.recoveryFile, cli.ExitOK, "going on without the copy"
			if isPlain {
				keyFile, wantCode, want = "", cli.ExitFailure, "an object is not encrypted"
			}
			create(t, place, keyFile, cli.ExitOK, "is saved")
			mustSucceed(t, place.Put(t.Context(), sendCopy(t, place, nil).String(), strings.NewReader("damaged")))

			verify(t, place, cli.ExitFailure, "give the cluster's id")
			_, text := parterre(t, wantCode, "",
				"restore", "--from", place.address+"/"+about.ID, "--recovery-key-file", place.recoveryFile)
			if !strings.Contains(text, want) {
				t.Errorf("want %q, got:\n%s", want, text)
			}
		}
	})

	t.Run("other keys count beside the recovery key", func(t *testing.T) {
		place := newBackupPlace(t)
		create(t, place, ownKey, cli.ExitOK, "is saved")
		sendCopy(t, place, nil)
		verify(t, place, cli.ExitFailure, "none of the given keys opens")
		for _, flag := range []string{"--archive-key-file", "--encryption-key-file"} {
			verify(t, place, cli.ExitOK, about.ID, flag, ownKey)
			parterre(t, cli.ExitOK, "",
				"restore", "--from", place.address, "--recovery-key-file", place.recoveryFile, flag, ownKey)
		}
	})
}
