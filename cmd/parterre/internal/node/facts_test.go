package node

import (
	"path/filepath"
	"testing"
	"time"
)

func TestAdviceAboutBackups(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	writeFile(t, filepath.Join(dir, recoveryPublicFile), "")
	byHand, bySetup := Config{Archive: "file:///b"}, Config{Archive: "file:///b", Authority: dir + "/authority.pem"}
	never, lately, early := time.Time{}, now.Add(-179*time.Minute), now.Add(-3*time.Hour)
	for name, c := range map[string]struct {
		settings          Config
		lastCopy, started time.Time
		want              string
	}{
		"no address":       {Config{}, never, now, "backup"},
		"declined":         {Config{Archive: "none"}, early, early, ""},
		"a gateway":        {Config{Role: "gateway"}, never, early, ""},
		"only the archive": {byHand, never, early, ""},
		"just set up":      {bySetup, never, lately, ""},
		"never a copy":     {bySetup, never, early, "copy"},
		"a recent copy":    {bySetup, lately, early, ""},
		"an old copy":      {bySetup, early, now, "copy"},
	} {
		got := ""
		for _, advice := range c.settings.backupAdvice(c.lastCopy, c.started, now) {
			got += advice.Check
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	if archiveID("s3://b/t/?region=r&endpoint=e") != archiveID("s3://b/t?endpoint=e&region=r") ||
		archiveID("s3://b/t") == archiveID("s3://b/u") {
		t.Error("addresses are not compared by their meaning")
	}
}
