package disk

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"
)

// JoinKeys returns keys that decrypt all that any of several keys decrypt. They encrypt an object for the first
// identity of each, and for the readers. Keys that are nil are left out; if all are nil, the result is nil.
func JoinKeys(all []*Keys, readers ...age.Recipient) *Keys {
	var joined *Keys
	for _, k := range all {
		if k == nil {
			continue
		}

		if joined == nil {
			joined = &Keys{newest: k.newest, readers: slices.Clone(readers)}
		} else {
			joined.readers = append(joined.readers, k.newest)
		}
		joined.identities = append(joined.identities, k.identities...)
		joined.readers = append(joined.readers, k.readers...)
	}
	return joined
}

// EncryptObject returns a reader that encrypts content, and binds it to the name under which it is stored.
func (k *Keys) EncryptObject(name string, content io.Reader) (io.Reader, error) {
	return age.EncryptReader(content, objectRecipient{name, append([]age.Recipient{k.newest}, k.readers...)})
}

// DecryptObject reverses EncryptObject, and refuses an object that was encrypted under another name. It accepts an
// object without a name, as release 1.0.0 wrote it. Reading may fail at any point, but the bytes before the error are
// authentic.
func (k *Keys) DecryptObject(name string, sealed io.ReadCloser) (io.ReadCloser, error) {
	content, err := age.Decrypt(sealed, objectIdentity{name, k.identities})
	if err != nil {
		return nil, errors.Join(err, sealed.Close())
	}
	return &decrypted{content, sealed}, nil
}

// nameStanza is the type of the part of an age header that has the object's name. The header's MAC covers it, and other
// readers skip it.
const nameStanza = "parterre-object"

// objectRecipient writes the header of an object. Unlike age, it lets a post-quantum key stand beside a classic key:
// the hourly copy with the post-quantum key is encrypted for that same classic key.
type objectRecipient struct {
	name    string
	readers []age.Recipient
}

func (o objectRecipient) Wrap(fileKey []byte) ([]*age.Stanza, error) {
	var stanzas []*age.Stanza
	for _, reader := range o.readers {
		wrapped, err := reader.Wrap(fileKey)
		if err != nil {
			return nil, err
		}
		stanzas = append(stanzas, wrapped...)
	}
	return append(stanzas, &age.Stanza{Type: nameStanza, Body: []byte(o.name)}), nil
}

// objectIdentity reads the header of an object.
type objectIdentity struct {
	name       string
	identities []age.Identity
}

func (o objectIdentity) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	for _, stanza := range stanzas {
		if stanza.Type == nameStanza && string(stanza.Body) != o.name {
			return nil, fmt.Errorf("it was written as %q, and somebody has moved it", stanza.Body)
		}
	}

	for _, identity := range o.identities {
		fileKey, err := identity.Unwrap(stanzas)
		if !errors.Is(err, age.ErrIncorrectIdentity) {
			return fileKey, err
		}
	}
	return nil, age.ErrIncorrectIdentity
}
