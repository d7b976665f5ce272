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

const (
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
	sealed, err := age.EncryptReader(packed, key)
	if err != nil {
		return err
	}
	sent, stored := sha256.New(), sha256.New()
	if err := p.Put(ctx, name.String(), io.TeeReader(sealed, sent)); err != nil {
		return err
	}
	object, err := p.Get(ctx, name.String())
	if err != nil {
		return fmt.Errorf("reading the copy back: %w", err)
	}
	defer object.Close()
	if _, err := io.Copy(stored, object); err != nil {
		return fmt.Errorf("reading the copy back: %w", err)
	}
	if !bytes.Equal(sent.Sum(nil), stored.Sum(nil)) {
		return errors.Join(errors.New("the store has changed the copy"), p.Delete(ctx, name.String()))
	}
	return nil
}

func (c *Copy) pack(to io.Writer, name Name, database string) error {
	about := c.About
	about.Format, about.Object = format, name.String()
	text, err := json.Marshal(about)
	if err != nil {
		return err
	}
	w := tar.NewWriter(to)
	for _, f := range append([]File{{Name: aboutName, Mode: 0o600, Content: text}}, c.Files...) {
		h := &tar.Header{Name: f.Name, Uname: f.User, Gname: f.Group, Mode: int64(f.Mode.Perm()), Size: int64(len(f.Content))}
		if f.Mode.IsDir() {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			return err
		}
		if _, err := w.Write(f.Content); err != nil {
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

// Read reads a whole copy. It passes the shop's database to keep, unless keep is nil.
func (p Place) Read(ctx context.Context, name Name, key age.Identity, keep func(io.Reader) error) (*Copy, error) {
	object, err := p.Get(ctx, name.String())
	if err != nil {
		return nil, err
	}
	defer object.Close()
	plain, err := age.Decrypt(object, key)
	if err != nil {
		return nil, err
	}
	r, c := tar.NewReader(plain), &Copy{}
	if _, err := r.Next(); err != nil {
		return nil, err
	}
	err = json.NewDecoder(io.LimitReader(r, MaxFilesBytes)).Decode(&c.About)
	if c.Format > format {
		return nil, ErrNewerFormat
	}
	if err != nil {
		return nil, err
	}
	if c.Object != name.String() {
		return nil, fmt.Errorf("the copy was sent as %q, and somebody has renamed it", c.Object)
	}
	if err := c.unpack(r, keep); err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, plain) // only the end proves that nothing was cut off
	return c, err
}

func (c *Copy) unpack(r *tar.Reader, keep func(io.Reader) error) error {
	for room := int64(MaxFilesBytes); ; {
		h, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case h.Name == databaseName && keep != nil:
			return keep(r)
		case h.Name == databaseName:
			return nil
		case h.Size > room || !filepath.IsLocal(h.Name) || path.Clean(h.Name) != h.Name:
			return fmt.Errorf("no copy can have the file %q of %d bytes", h.Name, h.Size)
		}
		room -= h.Size
		f := File{Name: h.Name, User: h.Uname, Group: h.Gname, Mode: h.FileInfo().Mode() & (fs.ModePerm | fs.ModeDir)}
		if f.Content, err = io.ReadAll(r); err != nil {
			return err
		}
		c.Files = append(c.Files, f)
	}
}
