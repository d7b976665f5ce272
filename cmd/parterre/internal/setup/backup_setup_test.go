package setup

import (
	"bufio"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/agekey"
	"github.com/parterre/parterre/raftlog/archive"
)

func TestBackupAddressesAreReadAsTyped(t *testing.T) {
	for text, want := range map[string]string{
		"s3://backups/tickets/?endpoint=127.0.0.1:1": "s3://backups/tickets/id?endpoint=127.0.0.1:1",
		"/mnt/100% #1?/":  "file:///mnt/100%25%20%231%3F/id",
		"file:///mnt/nas": "file:///mnt/nas/id",
		"S3://backups/Tickets?endpoint=127.0.0.1:1": "s3://backups/Tickets/id?endpoint=127.0.0.1:1",
	} {
		if got, err := parseBackupAddress(text); err != nil || got.forCluster("id") != want {
			t.Errorf("%q gives %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "backups", "s3://", "file://mnt", "s3://id:secret@backups", "s3://id:secret/x@backups"} {
		if _, err := parseBackupAddress(text); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q gives %v", text, err)
		}
	}
}

func TestARecoveryKeyIsReadAsPasted(t *testing.T) {
	key, err := agekey.Generate()
	if err != nil {
		t.Fatal(err)
	}
	text := key.String()
	for _, pasted := range []string{strings.ToLower(text), "Keep this recovery key elsewhere: " + text, text[:30] + " " + text[30:]} {
		if got, err := parseRecoveryKey(pasted); err != nil || got.String() != text {
			t.Errorf("%q gives %v", pasted, err)
		}
	}
}

func TestCopiesAreKeptForTheNodesDays(t *testing.T) {
	for text, want := range map[string]int{"": 30, "0": 0, "010": 10} {
		if got, err := archiveDays(server.Settings{"archive-days": text}); err != nil || got != want {
			t.Errorf("%q gives %d, %v", text, got, err)
		}
	}
}

func TestABackupAddressHasSeveralSpellings(t *testing.T) {
	for pair, want := range map[[2]backupAddress]bool{
		{"file:///mnt/our nas/", "file:///mnt/our%20nas"}:           true,
		{"s3://b/t/?region=r&endpoint=e", "s3://b/t?endpoint=e"}:    true,
		{"s3://b/t?endpoint=e", "s3://b/t?endpoint=f"}:              false,
		{"s3://b/t", "s3://b/t?endpoint=s3.amazonaws.com"}:          true,
		{"s3://b?endpoint=e:9", "s3://b?endpoint=http://e:9/"}:      true,
		{"s3://b", "s3://b?endpoint=s3.eu-central-1.amazonaws.com"}: true,
		{"s3://b", "s3://b?endpoint=s3.amazonaws.com:443"}:          true,
		{"s3://b?endpoint=e", "s3://b?endpoint=https://e:443/"}:     true,
		{"s3://b?endpoint=http://e", "s3://b?endpoint=http://e:80"}: true,
		{"s3://b?endpoint=e", "s3://b?endpoint=e:9443"}:             false,
		{"s3://b/t", "s3://b/u"}:                                    false,
		{"file:///mnt/nas", ""}:                                     false,
	} {
		if pair[0].isSameAs(pair[1]) != want {
			t.Errorf("%q: want %t", pair, want)
		}
	}
}

func TestBackupAndRestoreRespectAnOwnInterval(t *testing.T) {
	const name = "archive-interval"
	own := server.Settings{name: "2m"}
	if archiveSettings(nil, "s3://b")[name] != "4s" || archiveSettings(own, "s3://b")[name] != "" {
		t.Error("exactly the nodes without an interval must get one")
	}
	if quietTimeOf(nil) != 30*time.Second || quietTimeOf(server.Settings{name: "4s"}) != 20*time.Second ||
		quietTimeOf(own) <= 2*time.Minute {
		t.Errorf("a restore watches for %s and %s", quietTimeOf(nil), quietTimeOf(own))
	}
}

func TestARestoreMarksOnlyWhatItReplaces(t *testing.T) {
	succeeds := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	is := func(answer bool, err error) bool {
		t.Helper()
		succeeds(err)
		return answer
	}
	ctx := t.Context()
	key, err := agekey.Generate()
	succeeds(err)
	s := succession{
		publicKey:  key.Recipient(),
		newCluster: archive.Cluster{ID: "c", Origin: []byte(`{"cluster":"b","earlier":["a"]}`)},
	}
	s.Store, err = archive.Open("file://" + t.TempDir())
	succeeds(err)
	succeeds(s.MarkUnfinished(ctx, s.publicKey, "c"))
	if !is(s.IsUnfinished(ctx, s.publicKey, "c")) {
		t.Error("another restore would take the unfinished cluster")
	}
	succeeds(s.MarkSuccessor(ctx, s.publicKey, s.newCluster))
	if is(s.IsUnfinished(ctx, s.publicKey, "c")) || !is(s.IsReplaced(ctx, s.publicKey, "a", "")) {
		t.Error("the cluster has not replaced all its ancestors")
	}
	for _, isOwnMark := range []bool{false, true} {
		p := restoreProgress{FormerCluster: "b", FormerEnds: []uint64{1}, IsReplacing: isOwnMark}
		if is(s.isOvertaken(ctx, p)) == isOwnMark {
			t.Errorf("only another restore's mark must end %+v", p)
		}
	}
	r := &restoreRun{setupRun: &setupRun{out: &strings.Builder{}}}
	r.progress = restoreProgress{FormerCluster: "b", Copy: "server/n1/2027-03-01T194000Z.age"}
	succeeds(r.markShopHostReplaced(ctx, s))
	if is(s.IsReplaced(ctx, s.publicKey, "c", "n1")) {
		t.Error("an earlier cluster's copy has stopped the host that has its name now")
	}
}

func TestDecliningBackupsAsksBeforeItEndsAnArchive(t *testing.T) {
	const running = "file:///mnt/backup"
	for name, c := range map[string]struct {
		archive, flag, answer                string
		isTerminal, wantsWarning, wantsError bool
	}{
		"yes":             {archive: running, flag: "none", answer: "yes\n", isTerminal: true, wantsWarning: true},
		"no":              {archive: running, flag: "none", answer: "\n", isTerminal: true, wantsWarning: true, wantsError: true},
		"a script":        {archive: running, flag: "none", wantsWarning: true},
		"no archive":      {flag: "none", isTerminal: true},
		"declined before": {archive: "none", flag: "none", isTerminal: true},
		"another address": {archive: running, flag: "file:///mnt/other", isTerminal: true},
	} {
		var out strings.Builder
		s := &setupRun{out: &out, in: bufio.NewReader(strings.NewReader(c.answer))}
		s.settings = server.Settings{"archive": c.archive}
		s.backupTo = backupAddress(c.flag)

		err := s.confirmArchiveEnds(t.Context(), func() bool { return c.isTerminal })
		if (err != nil) != c.wantsError || strings.Contains(out.String(), "archive at "+running) != c.wantsWarning {
			t.Errorf("%s: %v: %s", name, err, &out)
		}
	}
}
