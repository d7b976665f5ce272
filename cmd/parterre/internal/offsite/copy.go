package offsite

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"path"
	"path/filepath"
	"syscall"

	"filippo.io/age"

	"github.com/parterre/parterre/internal/guard"
)

// This file packs a server's copy into an encrypted tar, sends it, and reads it again. The tar begins with a
// description of the server, and ends with the shop's database, if there is one.

const (
	// format is the version of a copy's layout.
	format = 1
	// MaxFilesBytes bounds the files of a copy, without the database.
	MaxFilesBytes = 256 << 20

	aboutName    = "about.json"
	databaseName = "shop.backup"
)

// The names of a copy's files.
const (
	SettingsFolder = "settings/"
	EncryptionKeys = "encryption.key"
	ArchiveKeys    = "archive.key"
	ShopKeys       = "shop.keys"
)

// ErrNewerFormat says that a later version has made a copy.
var ErrNewerFormat = errors.New("a newer version of Parterre has made this copy: install that version")

// About describes the server of a copy.
type About struct {
	Format   int               `json:"format"`
	Object   string            `json:"object"`   // the name under which the copy was sent
	Version  string            `json:"version"`  // of the program
	Settings map[string]string `json:"settings"` // of the node
	Cluster  string            `json:"cluster"`  // the id of the node's cluster
	// Addresses are those of the server's network interfaces.
	Addresses []netip.Addr `json:"addresses"`
	HasShop   bool         `json:"has_shop"`
	ShopURL   string       `json:"shop_url"`
	// LinkedDirectories are copied empty, since they may have any size.
	LinkedDirectories []string `json:"linked_directories"`
}

// File is a file or a directory. Its owners have names, since their numbers differ between servers.
type File struct {
	Name, User, Group string
	Mode              fs.FileMode
	Content           []byte
}

// Copy is all of a server's copy but the shop's database.
type Copy struct {
	About
	Files []File
}

// Content returns the content of one of the copy's files, or nil.
func (c *Copy) Content(name string) []byte {
	for _, f := range c.Files {
		if f.Name == name {
			return f.Content
		}
	}
	return nil
}

// Send stores a copy, and reads it back. database names the file with the shop's backup, if the copy has a shop.
func (p Place) Send(ctx context.Context, name Name, key age.Recipient, c *Copy, database string) error {
	packed, packing := io.Pipe()
	defer packed.Close()
	guard.Process("the upload would wait for ever").Go(func() { packing.CloseWithError(c.pack(packing, name, database)) })
	encrypted, err := age.EncryptReader(packed, key)
	if err != nil {
		return err
	}

	sent := sha256.New()
	if err := p.Put(ctx, name.String(), io.TeeReader(encrypted, sent)); err != nil {
		return err
	}

	storedHash, err := p.hashOf(ctx, name)
	if err != nil {
		return fmt.Errorf("reading the copy back: %w", err)
	}
	if !bytes.Equal(sent.Sum(nil), storedHash) {
		return errors.Join(errors.New("the store has changed the copy"), p.Delete(ctx, name.String()))
	}
	return nil
}

// hashOf returns the SHA-256 of a stored copy.
func (p Place) hashOf(ctx context.Context, name Name) ([]byte, error) {
	object, err := p.Get(ctx, name.String())
	if err != nil {
		return nil, err
	}
	defer object.Close()

	hash := sha256.New()
	if _, err := io.Copy(hash, object); err != nil {
		return nil, err
	}
	return hash.Sum(nil), nil
}

// pack writes the copy as a tar.
func (c *Copy) pack(to io.Writer, name Name, database string) error {
	about := c.About
	about.Format = format
	about.Object = name.String()
	text, err := json.Marshal(about)
	if err != nil {
		return err
	}

	w := tar.NewWriter(to)
	aboutFile := File{Name: aboutName, Mode: 0o600, Content: text}
	for _, f := range append([]File{aboutFile}, c.Files...) {
		if err := packFile(w, f); err != nil {
			return err
		}
	}
	if c.HasShop {
		if err := packDatabase(w, database); err != nil {
			return err
		}
	}
	return w.Close()
}

func packFile(w *tar.Writer, f File) error {
	header := &tar.Header{
		Name: f.Name, Uname: f.User, Gname: f.Group, Mode: int64(f.Mode.Perm()), Size: int64(len(f.Content)),
	}
	if f.Mode.IsDir() {
		header.Typeflag = tar.TypeDir
	}

	if err := w.WriteHeader(header); err != nil {
		return err
	}
	_, err := w.Write(f.Content)
	return err
}

func packDatabase(w *tar.Writer, database string) error {
	file, err := os.OpenFile(database, os.O_RDONLY|syscall.O_NOFOLLOW, 0) // the shop's user could put a link there
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}

	if err := w.WriteHeader(&tar.Header{Name: databaseName, Mode: 0o600, Size: info.Size()}); err != nil {
		return err
	}
	_, err = io.Copy(w, file)
	return err
}

// Read reads a whole copy. It passes the shop's database to onDatabase, unless that is nil.
func (p Place) Read(ctx context.Context, name Name, key age.Identity, onDatabase func(io.Reader) error) (*Copy, error) {
	object, err := p.Get(ctx, name.String())
	if err != nil {
		return nil, err
	}
	defer object.Close()
	decrypted, err := age.Decrypt(object, key)
	if err != nil {
		return nil, err
	}

	r := tar.NewReader(decrypted)
	c := &Copy{}
	if err := c.unpackAbout(r); err != nil {
		return nil, err
	}
	if c.Object != name.String() {
		return nil, fmt.Errorf("the copy was sent as %q, and somebody has renamed it", c.Object)
	}
	if err := c.unpackFiles(r, onDatabase); err != nil {
		return nil, err
	}

	_, err = io.Copy(io.Discard, decrypted) // only the end proves that nothing was cut off
	return c, err
}

// unpackAbout reads the tar's first file.
func (c *Copy) unpackAbout(r *tar.Reader) error {
	if _, err := r.Next(); err != nil {
		return err
	}

	// Partial result: a newer format may fail to decode, and its number then explains that.
	err := json.NewDecoder(io.LimitReader(r, MaxFilesBytes)).Decode(&c.About)
	if c.Format > format {
		return ErrNewerFormat
	}
	return err
}

// unpackFiles reads the remaining files into memory. The database comes last, and only onDatabase reads it.
func (c *Copy) unpackFiles(r *tar.Reader, onDatabase func(io.Reader) error) error {
	bytesLeft := int64(MaxFilesBytes)
	for {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}

		if header.Name == databaseName {
			if onDatabase == nil {
				return nil
			}
			return onDatabase(r)
		}

		isSafeName := filepath.IsLocal(header.Name) && path.Clean(header.Name) == header.Name
		if header.Size > bytesLeft || !isSafeName {
			return fmt.Errorf("no copy can have the file %q of %d bytes", header.Name, header.Size)
		}
		bytesLeft -= header.Size

		content, err := io.ReadAll(r)
		if err != nil {
			return err
		}
		mode := header.FileInfo().Mode() & (fs.ModePerm | fs.ModeDir)
		c.Files = append(c.Files,
			File{Name: header.Name, User: header.Uname, Group: header.Gname, Mode: mode, Content: content})
	}
}
