package staffaccounts

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"
)

var errCloned = errors.New("the passkey's counter has not risen, so the device may have been copied")

// withoutExtensions returns a browser's answer without the outputs of extensions. The shop asks for none, and they are
// not signed. Safari and password managers add some, which package webauthn would refuse.
func withoutExtensions(answer string) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal([]byte(answer), &fields) != nil {
		return []byte(answer)
	}
	delete(fields, "clientExtensionResults")
	rest, _ := json.Marshal(fields) // they were just parsed
	return rest
}

// allowSyncing prepares a stored passkey for an answer from any of its owner's devices. Their copies count on their own,
// and iCloud Keychain and KeePassXC change the flag that allows copies. A passkey of one device keeps its counter.
func allowSyncing(stored *webauthn.Credential, answered protocol.AuthenticatorFlags) {
	if stored.Flags.BackupEligible {
		stored.Authenticator.SignCount = 0
	}
	stored.Flags.BackupEligible = answered.HasBackupEligible()
}

// refusePasskey logs why an answer was refused, and returns the error for the user.
func (s *People) refusePasskey(person string, why error) error {
	const maxLetters = 300 // the reason may quote the answer
	reason := why.Error()
	if detailed, is := errors.AsType[*protocol.Error](why); is && detailed.DevInfo != "" {
		reason += ": " + detailed.DevInfo
	}
	s.Log.Info("a passkey was not accepted", "key", person, "why", fmt.Sprintf("%.*s", maxLetters, reason))
	return errPasskey
}
