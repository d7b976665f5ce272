package e2e

import (
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// GivenOrder is an order whose link and tickets a release has given out.
type GivenOrder struct {
	Path    string
	Tickets []string
}

// StoredShop is where a shop's fixture keeps its database and keys.
type StoredShop struct {
	Database, Keys string
	OnPostgres     bool
}

// NewStoredShop names the database and the key file of a fixture in a directory.
func NewStoredShop(t *testing.T, dir string) *StoredShop {
	s := &StoredShop{Database: filepath.Join(dir, "shop.db"), Keys: filepath.Join(dir, "shop.keys")}
	if storetest.OnPostgres() {
		s.Database, s.OnPostgres = storetest.Empty(t), true
	}
	return s
}

// Use gives a shop the stored database and keys.
func (s *StoredShop) Use(c *app.Config) { c.Database, c.Keys = s.Database, s.Keys }

// Fixture returns the name of the fixture for this kind of database.
func (s *StoredShop) Fixture() string {
	if s.OnPostgres {
		return "postgres.tar.gz"
	}
	return "sqlite.tar.gz"
}
