package archive

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"path"

	"filippo.io/age"

	"github.com/parterre/parterre/raftlog/disk"
)

var (
	// ErrEncrypted means that an object is encrypted, and that its key was not given.
	ErrEncrypted = errors.New("archive: an object is encrypted, and its key is missing")
	// ErrNotEncrypted means that keys were given, and that an object is plain. Anybody may have written that object.
	ErrNotEncrypted = errors.New("archive: an object is not encrypted, although keys were given")
)

// encrypted is a store that encrypts all objects except those that identify the cluster.
type encrypted struct {
	Store
	keys *disk.Keys
}

// Encrypted returns a store that encrypts objects for the first of the keys, or store itself if keys is nil. An object
// stays readable as long as keys includes a key that it was encrypted for. The store reads no plain object, and no
// object that was encrypted under another name.
func Encrypted(store Store, keys *disk.Keys) Store {
	if keys == nil {
		return store
	}
	return &encrypted{store, keys}
}

func (e *encrypted) Put(ctx context.Context, name string, content io.Reader) error {
	if path.Base(name) == clusterFile {
		return e.Store.Put(ctx, name, content)
	}
	sealed, err := e.keys.EncryptObject(name, content)
	if err != nil {
		return err
	}
	return e.Store.Put(ctx, name, sealed)
}

func (e *encrypted) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if path.Base(name) == clusterFile {
		return e.Store.Get(ctx, name)
	}

	sealed, err := getExpecting(ctx, e.Store, name, true)
	if err != nil {
		return nil, err
	}

	content, err := e.keys.DecryptObject(name, sealed)
	if _, isForOthers := errors.AsType[*age.NoIdentityMatchError](err); isForOthers {
		return nil, fmt.Errorf("%w: none of the given keys opens %s", ErrEncrypted, name)
	}
	if err != nil {
		return nil, fmt.Errorf("archive: %s: %w", name, err)
	}
	return content, nil
}

// getPlain opens a segment or a snapshot. It returns ErrEncrypted if the store has not decrypted it.
func getPlain(ctx context.Context, from Store, name string) (io.ReadCloser, error) {
	return getExpecting(ctx, from, name, false)
}

// ageMagic begins every encrypted object.
const ageMagic = "age-encryption.org/"

// getExpecting opens an object, and returns an error unless it is encrypted or plain as wanted.
func getExpecting(ctx context.Context, from Store, name string, wantsEncrypted bool) (io.ReadCloser, error) {
	object, err := from.Get(ctx, name)
	if err != nil {
		return nil, err
	}

	content := bufio.NewReader(object)
	head, err := content.Peek(len(ageMagic))
	isEncrypted := string(head) == ageMagic
	switch {
	case err != nil && !errors.Is(err, io.EOF):
	case isEncrypted == wantsEncrypted:
		return buffered{content, object}, nil
	case isEncrypted:
		err = fmt.Errorf("%w: %s", ErrEncrypted, name)
	default:
		err = fmt.Errorf("%w: %s", ErrNotEncrypted, name)
	}
	return nil, errors.Join(err, object.Close())
}

// buffered reads an object through a buffer.
type buffered struct {
	io.Reader
	io.Closer
}

// CheckKeys opens one object of a partition, to learn whether a store has the keys for it: its newest snapshot or,
// without one, its newest segment. The error is ErrEncrypted or ErrNotEncrypted if the keys do not fit.
func CheckKeys(ctx context.Context, from Store, cluster string, partition uint32) (hasObjects bool, _ error) {
	dir := partitionDir(cluster, partition)
	hasObjects, err := openNewest(ctx, from, dir+"/snapshot") // that list is much shorter
	if err != nil {
		return hasObjects, err
	}
	if hasObjects {
		return true, nil
	}
	return openNewest(ctx, from, dir+"/log")
}

// openNewest opens the newest object in a partition's directory "log" or "snapshot", and reports whether there is one.
func openNewest(ctx context.Context, from Store, dir string) (exists bool, _ error) {
	names, _, err := listOwn(ctx, from, dir, "")
	if err != nil {
		return false, err
	}
	if len(names) == 0 {
		return false, nil
	}

	object, err := getPlain(ctx, from, dir+"/"+names[len(names)-1])
	if err != nil {
		return true, err
	}
	return true, object.Close()
}
