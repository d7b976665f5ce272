//go:build deploy

package deploy

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/testlog"
)

// nightly runs the script of the units, which keeps three backups here.
func (d *deployment) nightly(args ...string) error {
	programs, err := filepath.Abs(d.program(""))
	e2e.Succeeds(d.t, err)
	run := exec.CommandContext(d.t.Context(), e2e.InRepository("deploy/systemd/nightly-backup"), args...)
	run.Env = []string{"KEEP=3", "PATH=" + programs + ":" + os.Getenv("PATH")}
	said, err := run.CombinedOutput()
	d.note("nightly-backup", string(said))
	return err
}

// restingShop returns the settings of a shop that does not run. Its files lie beside them.
func restingShop(t *testing.T) string {
	file, log := e2e.WriteConfig(t, "name: Theatre"), testlog.New(t, "the shop")
	name := strings.TrimSuffix(file, ".yaml")
	keys, err := store.OpenKeys(t.Context(), name+".keys", name+".db", log)
	e2e.Succeeds(t, err)
	db, err := app.OpenDatabase(t.Context(), name+".db", keys, log)
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, db.Close())
	return file
}

func TestOnlyAGoodBackupReplacesOlderBackups(t *testing.T) {
	d := newDeployment(t)
	dir := t.TempDir()
	has := func(want ...string) {
		t.Helper()
		files, err := os.ReadDir(dir)
		e2e.Succeeds(t, err)
		if !slices.EqualFunc(files, want, func(file os.DirEntry, name string) bool { return file.Name() == name }) {
			t.Fatalf("the directory has %v, want %v", files, want)
		}
	}

	old := []string{"2001-01-01T030000Z", "2001-01-02T030000Z", "2001-01-03T030000Z", "2999-01-01T030000Z", "by hand"}
	for _, name := range append(old, ".partial") {
		d.write(dir, name, "")
	}
	if d.nightly("shop", e2e.WriteConfig(t, "name: Lost"), dir) == nil {
		t.Error("a missing database was backed up")
	}
	has(append([]string{".unfinished"}, old...)...)

	e2e.Succeeds(t, os.Mkdir(filepath.Join(dir, "latest"), 0o700)) // as scp -r restores the link
	e2e.Succeeds(t, d.nightly("shop", restingShop(t), dir))
	latest, _ := os.Readlink(filepath.Join(dir, "latest"))
	has(old[2], latest, old[3], "before-"+latest, old[4], "latest")

	var disk syscall.Statfs_t
	e2e.Succeeds(t, syscall.Statfs(dir, &disk))
	e2e.Succeeds(t, os.Truncate(filepath.Join(dir, latest), int64(disk.Bavail)*int64(disk.Bsize))) // it takes no room
	if d.nightly("shop", restingShop(t), dir) == nil {
		t.Fatal("a backup may fill the disk")
	}
	d.logs("enlarge the disk")
	has(".unfinished", old[2], latest, old[3], "before-"+latest, old[4], "latest")
}

func TestTheShopsBackupCountsOnlyWithTheNodes(t *testing.T) {
	d, dir, data, shop := newDeployment(t), t.TempDir(), t.TempDir(), restingShop(t)
	e2e.Succeeds(t, errors.Join(os.Mkdir(dir+"/node", 0o700), os.Mkdir(dir+"/shop", 0o700)))
	db, err := store.OpenAsIs(strings.TrimSuffix(shop, "yaml")+"db", nil, nil)
	e2e.Succeeds(t, err)
	defer func() { _ = db.Close() }()
	counts := func() bool {
		e2e.Succeeds(t, d.nightly("shop", shop, dir+"/shop"))
		age, err := db.BackupAge(t.Context())
		e2e.Succeeds(t, err)
		return age != 0
	}
	if d.nightly("node", e2e.WriteConfig(t, "dta: "+data), dir+"/node") == nil || counts() {
		t.Error("the node's failure is hidden")
	}
	e2e.Succeeds(t, d.nightly("node", e2e.WriteConfig(t, "data: "+data+"/none"), dir+"/node"))
	if !counts() {
		t.Error("a good backup is not recorded")
	}
}

func TestTheNightlyBackupOfAnEncryptedNodeIsEncrypted(t *testing.T) {
	d, dir, backups := newDeployment(t), t.TempDir(), t.TempDir()
	key, admin := filepath.Join(dir, "the key"), d.address()
	e2e.Succeeds(t, exec.Command("age-keygen", "-o", key).Run())
	file := d.write(dir, "parterre.yaml", fmt.Sprintf("node: n1\ndata: %s/d\nencryption-key-file: %s\n"+
		"http: %s\npeer: %s\nadmin: %s\n", dir, key, d.address(), d.address(), admin))
	e2e.Succeeds(t, d.nightly("node", file, backups))
	d.logs("no node has run")
	d.launch(process.Command{Name: "n1", Path: d.program("parterre"), Args: []string{"serve", "--config", file}},
		"http://"+admin+"/readyz", http.StatusOK)
	e2e.Succeeds(t, d.nightly("node", file, backups))
	if copied, err := os.Stat(backups + "/latest"); err != nil || copied.Mode().Perm() != 0o700 {
		t.Errorf("other users can read the backup: %v", err)
	}
	if _, err := os.Stat(backups + "/latest/.unfinished"); err == nil {
		t.Error("the backup looks unfinished")
	}
	verify := []string{"backup", "verify", "--archive", "file://" + backups + "/latest"}
	if exec.Command(d.program("parterre"), verify...).Run() == nil {
		t.Error("the backup can be read without the key")
	}
	if said, err := exec.Command(d.program("parterre"), append(verify, "--encryption-key-file", key)...).
		CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, said)
	}
}

func TestRootLeavesOnlyFilesOfTheShopsUser(t *testing.T) {
	const user = 54321
	d, file := newDeployment(t), restingShop(t)
	dir := filepath.Dir(file)
	e2e.Succeeds(t, exec.Command("chown", "-R", fmt.Sprintf("%d:%[1]d", user), filepath.Dir(dir)).Run())
	run := func(args ...string) ([]byte, error) {
		return exec.Command(d.program("parterre-shop"), append(args, "--config", file)...).CombinedOutput()
	}
	for _, args := range [][]string{{"backup", filepath.Join(dir, "copy")}, {"keys", "add"}} {
		if said, err := run(args...); err != nil {
			t.Fatalf("%v: %v: %s", args, err, said)
		}
	}
	files, _ := filepath.Glob(dir + "/*")
	for _, name := range files {
		if found, err := os.Stat(name); err != nil || found.Sys().(*syscall.Stat_t).Uid != user {
			t.Errorf("%s does not belong to the shop's user: %v", name, err)
		}
	}
	if said, _ := run("backup", filepath.Join(t.TempDir(), "copy")); !strings.Contains(string(said),
		"only the rights of") {
		t.Errorf("a backup into root's directory says: %s", said)
	}

	// With PostgreSQL only the key file has an owner. The working directory has another.
	program, err := filepath.Abs(d.program("parterre-shop"))
	e2e.Succeeds(t, err)
	home := t.TempDir()
	e2e.Succeeds(t, errors.Join(os.Chown(home, user+1, user+1), os.Chmod(home, 0o700)))
	backup := exec.Command(program, "backup", "copy", "--config", file, "--database",
		"host=127.0.0.1 port="+portOf(d.address())+" sslmode=verify-full sslrootcert=root.pem")
	backup.Dir = home
	if said, _ := backup.CombinedOutput(); !strings.Contains(string(said), fmt.Sprint("only the rights of ", user)) {
		t.Errorf("a backup with another user's file says: %s", said)
	}
}
