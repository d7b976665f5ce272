package setup

import (
	"encoding/hex"
	"strings"
	"testing"

	"filippo.io/age"
)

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
