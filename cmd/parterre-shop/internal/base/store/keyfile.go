package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"

	"github.com/parterre/parterre/actors/typed"
)

// ReadKeys reads a key file.
func ReadKeys(path string) (*Keys, error) {
	text, err := typed.ReadFile(path)
	if err != nil {
		return nil, err
	}
	keys, err := ParseKeys(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	keys.path = path
	return keys, nil
}

// Path returns the name of the key file; "" = the keys have none.
func (k *Keys) Path() string { return k.path }

// ReadKeysOf reads the key file of a database that a shop has used, and refuses any other file or database.
func ReadKeysOf(ctx context.Context, path, url string) (*Keys, error) {
	keys, err := ReadKeys(path)
	if err != nil {
		return nil, fmt.Errorf("%w: --keys must name the key file that the shop has used", err)
	}
	isUsed, err := Probe(ctx, url, keys)
	if err == nil && !isUsed {
		err = ErrUnused
	}
	return keys, err
}

// OpenKeys reads a key file. It creates a missing one only for a database that no shop has used, and waits until the
// database can tell. Of several shops that start at once, all use the first shop's file.
func OpenKeys(ctx context.Context, path, url string, log *slog.Logger) (*Keys, error) {
	if keys, err := ReadKeys(path); !errors.Is(err, fs.ErrNotExist) {
		return keys, err
	}
	probe := func() error {
		_, err := Probe(ctx, url, nil)
		return err
	}
	err := whenReady(ctx, log, probe)
	if err == nil {
		log.Warn("a new shop begins: back its key file up. If you have a shop already, check --keys and --database",
			"keys", path)
		err = CreateFile(path, func(file *os.File) error {
			_, err := file.WriteString(keysHeader + keysVersion + "\n" + NewSecret() + "\n")
			return err
		})
	}
	if err != nil && !errors.Is(err, ErrOtherKeys) && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	keys, failed := ReadKeys(path) // another shop may have created it meanwhile
	if errors.Is(failed, fs.ErrNotExist) && errors.Is(err, ErrOtherKeys) {
		return nil, fmt.Errorf("%s does not exist, and %w", path, err)
	}
	return keys, failed
}

// AddKey appends a new key to a key file. The file keeps its owner, its rights and its links.
func AddKey(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	line := NewSecret() + "\n"
	if !bytes.HasSuffix(text, []byte("\n")) {
		line = "\n" + line
	}
	if bytes.Contains(text, []byte{0}) {
		return fmt.Errorf("%s is not in UTF-8: convert it, and try again", path)
	}
	if _, err := ParseKeys(append(bytes.TrimPrefix(text, []byte("\ufeff")), line...)); err != nil {
		return fmt.Errorf("%s cannot take another key: %w", path, err)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	if _, err = file.WriteString(line); err != nil { // half a line would spoil the file
		err = errors.Join(err, file.Truncate(int64(len(text))))
	}
	return errors.Join(err, file.Sync(), file.Close())
}

// having returns keys that have an index, or nil. It reads the file again for a key that was added since the start:
// during a rolling restart, other shops seal with that key already.
func (k *Keys) having(index int) *Keys {
	for _, known := range []*Keys{k, k.reread.Load()} {
		if known != nil && index < known.Count() {
			return known
		}
	}
	if file, err := os.Stat(k.path); err != nil || !file.Mode().IsRegular() { // a pipe would block
		return nil
	}
	now, err := ReadKeys(k.path)
	if err != nil || index >= now.Count() || now.Shop() != k.Shop() {
		return nil
	}
	k.reread.Store(now)
	return now
}
