package personaldata

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// A backup has the people who were erased after it. So each erasure is also a file in a folder beside the key file,
// which a restore of the database leaves alone. The table erasures lists those that the database has. The others are
// repeated, each only once, so that a person who has come back since keeps the new data.

const (
	erasureVersion = 1
	erasureSuffix  = ".json"

	// unreadableAdvice is needed if root has erased beside a key file that the shop reads only through its group.
	unreadableAdvice = "give the folder and its files to the shop's user with chown -R, or move the folder away"
)

// Erasure says which rows belong to an erased person. It has keyed hashes and IDs, and no name or address.
type Erasure struct {
	Version  int     `json:"version"`
	ID       string  `json:"id"`
	Shop     string  `json:"shop"`
	AtMillis int64   `json:"at_millis"`
	Owners   []owner `json:"owners"`

	// These rows are meant whatever address they have.
	Orders  []string `json:"orders"`
	Records []string `json:"records"`
	Texts   []string `json:"texts"`
}

// owner has the hashes by which the rows of a mail address, an order or a record are found.
type owner struct {
	Mail    []byte `json:"mail"`
	Mailbox []byte `json:"mailbox"`
	// Orders had this address. A backup may have them under an address that was corrected since.
	Orders []string `json:"orders"`
}

func ownersOf(keys *store.Keys, names ...[]string) (all []owner) {
	for _, name := range slices.Concat(names...) {
		all = append(all, owner{Mail: keys.HashMail(name), Mailbox: keys.HashMail(mailaddr.NarrowMailbox(name))})
	}
	return all
}

// newErasure describes the erasure of a person and some texts, before it is carried out.
func newErasure(ctx context.Context, db *store.Store, p *person, texts []Text) (*Erasure, error) {
	e := &Erasure{
		Version: erasureVersion, ID: rand.Text(), Shop: db.Shop(), AtMillis: time.Now().UnixMilli(),
		Owners: ownersOf(db.Keys, p.addresses), Orders: p.orders, Records: p.records,
	}
	for i, o := range e.Owners {
		orders, err := db.Texts(ctx, `select purchase from people where `+byMail, o.Mail)
		if err != nil {
			return nil, err
		}
		e.Owners[i].Orders = orders
	}
	for _, t := range texts {
		e.Texts = append(e.Texts, t.ID)
	}
	return e, nil
}

// ErasuresFolder returns the folder with the erasures of the shop that has these keys; "" = the keys have no file.
func ErasuresFolder(keys *store.Keys) string {
	if keys.Path() == "" {
		return ""
	}
	return keys.Path() + ".erasures"
}

func (e *Erasure) path(keys *store.Keys) string {
	return filepath.Join(ErasuresFolder(keys), e.ID+erasureSuffix)
}

// Keep writes the erasure's file, so that [Repeat] finds it after a restore.
func (e *Erasure) Keep(keys *store.Keys) error {
	if err := os.Mkdir(ErasuresFolder(keys), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return store.CreateFile(e.path(keys), func(file *os.File) error { return json.NewEncoder(file).Encode(e) })
}

// readErasures returns the erasures in a shop's folder.
func readErasures(keys *store.Keys) (all []*Erasure, _ error) {
	files, err := os.ReadDir(ErasuresFolder(keys))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, unreadableAdvice)
	}

	for _, file := range files {
		if !strings.HasSuffix(file.Name(), erasureSuffix) {
			continue
		}
		e, err := readErasure(filepath.Join(ErasuresFolder(keys), file.Name()))
		if errors.Is(err, fs.ErrNotExist) { // another process has just let it expire
			continue
		}
		if err != nil {
			return nil, err
		}
		if e.Shop == keys.Shop() {
			all = append(all, e)
		}
	}
	return all, nil
}

func readErasure(path string) (*Erasure, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, unreadableAdvice)
	}

	e := &Erasure{}
	if err := json.Unmarshal(text, e); err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): move it away, and erase that person again", path, err)
	}
	if e.Version != erasureVersion {
		return nil, fmt.Errorf("%s has version %d, and this program reads %d: run a newer one", path, e.Version,
			erasureVersion)
	}
	return e, nil
}

// Lost has the erasures that have a file, and that the database lacks.
type Lost struct {
	Due []*Erasure
	// Overtaken are the files of the erasures that are older than a purchase in the database. No backup from before an
	// erasure has such a purchase. So the erasure was made in a copy, or the person may have bought again since a restore.
	Overtaken []string
}

// OvertakenAdvice tells the operator what to do with a file of [Lost.Overtaken].
const OvertakenAdvice = "an erasure is not repeated, since the database has later purchases. Its file lists the " +
	"person's orders and records. If a restore has brought that person back, run parterre-shop erase again. " +
	"Then delete the file"

// LostErasures compares the erasures' files with the database. It changes nothing.
func LostErasures(ctx context.Context, db *store.Store) (lost Lost, _ error) {
	all, err := readErasures(db.Keys)
	if err != nil {
		return Lost{}, fmt.Errorf("reading the erasures: %w", err)
	}

	for _, e := range all {
		var has, isOvertaken bool
		err := db.QueryRowContext(ctx, `select exists (select 1 from erasures where erasure = $1),
			exists (select 1 from purchases where created > $2)`, e.ID, e.AtMillis).Scan(&has, &isOvertaken)
		if err != nil {
			return Lost{}, err
		}

		switch {
		case has:
		case isOvertaken:
			lost.Overtaken = append(lost.Overtaken, e.path(db.Keys))
		default:
			lost.Due = append(lost.Due, e)
		}
	}
	return lost, nil
}

// Repeat carries out the [LostErasures] that are due, and returns what was lost. Debts do not stop it: when the
// person was erased, they were settled, or the operator had confirmed that they do not matter.
func Repeat(ctx context.Context, db *store.Store) (Lost, error) {
	lost, err := LostErasures(ctx, db)
	if err != nil {
		return Lost{}, err
	}

	for _, e := range lost.Due {
		if err := e.repeat(ctx, db); err != nil {
			return Lost{}, fmt.Errorf("repeating the erasure %s: %w", e.ID, err)
		}
	}
	return lost, nil
}

func (e *Erasure) repeat(ctx context.Context, db *store.Store) error {
	isErased := func(address string) bool {
		hash := db.HashMail(address)
		return slices.ContainsFunc(e.Owners, func(o owner) bool { return bytes.Equal(o.Mail, hash) })
	}
	texts, err := findTexts(ctx, db, func(t *Text) bool {
		return slices.Contains(e.Texts, t.ID) || slices.ContainsFunc(anyAddress.FindAllString(t.Text, -1), isErased)
	})
	if err != nil {
		return err
	}

	return db.Tx(func(tx *sql.Tx) error {
		if err := e.apply(tx, db.Keys, texts, &Erased{}); !errors.Is(err, ErrUnknown) {
			return err
		}
		return nil // the backup is older than the person's data
	})
}

// expireErasures deletes the files of the erasures that were made before a time.
func expireErasures(keys *store.Keys, before time.Time) error {
	all, err := readErasures(keys)
	if err != nil {
		return err
	}

	for _, e := range all {
		if e.AtMillis >= before.UnixMilli() {
			continue
		}
		if err := os.Remove(e.path(keys)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
