package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// LogFile is a log that a test reads while it grows.
type LogFile struct{ *os.File }

// NewLogFile creates an empty log.
func NewLogFile(t *testing.T) LogFile {
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	Succeeds(t, err)
	t.Cleanup(func() { _ = file.Close() })
	return LogFile{file}
}

// HasNoSecret checks that a text has none of some secrets.
func HasNoSecret(t *testing.T, what, text string, secrets []string) {
	t.Helper()
	for _, secret := range secrets {
		if at := strings.Index(text, secret); at >= 0 {
			t.Errorf("%s has %q: %s", what, secret, text[max(0, at-200):at+len(secret)])
		}
	}
}

func (l LogFile) String() string {
	text, _ := os.ReadFile(l.Name())
	return string(text)
}
