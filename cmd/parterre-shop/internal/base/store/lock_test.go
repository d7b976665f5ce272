package store_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestALockKeepsOthersOutUntilItsEnd(t *testing.T) {
	database := storetest.Database(t)
	first := storetest.Open(t, database)
	second := first
	if storetest.OnPostgres() { // as another program
		other, err := store.OpenAsIs(database, first.Keys, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = other.Close() })
		second = other
	}
	request, leave := context.WithCancel(t.Context())
	unlock, err := first.Lock(request, "a")
	if err != nil {
		t.Fatal(err)
	}
	leave()
	wait := 100 * time.Millisecond
	if storetest.OnPostgres() {
		wait = 6 * time.Second // beyond the limits for an idle transaction, and for waiting
	}
	brief, cancel := context.WithTimeout(t.Context(), wait)
	defer cancel()
	if unlock, err := second.Lock(brief, "a"); err == nil {
		unlock()
		t.Fatal("two callers have the lock")
	} else if brief.Err() == nil {
		t.Fatalf("the second caller has given up early: %v", err)
	}
	take := func(name string) {
		t.Helper()
		unlock, err := second.Lock(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		unlock()
	}
	take("b")
	unlock()
	take("a")
}

func TestLocksLeaveConnectionsForTheirHolders(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	for i := range s.Stats().MaxOpenConnections {
		brief, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		unlock, err := s.Lock(brief, fmt.Sprint(i))
		cancel()
		if err != nil {
			break
		}
		defer unlock()
	}
	if stats := s.Stats(); stats.InUse > stats.MaxOpenConnections/2 {
		t.Errorf("locks occupy %d connections", stats.InUse)
	}
}

func TestALockWaitsForAConnectionNoLongerThanItsCaller(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	for range s.Stats().MaxOpenConnections {
		conn, err := s.Conn(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	brief, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := s.Lock(brief, "a"); (err != nil) != storetest.OnPostgres() { // on SQLite a lock needs no connection
		t.Errorf("without a free connection: %v", err)
	}
}
