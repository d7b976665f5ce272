package store

import (
	"context"
	"slices"
	"time"
)

// nightlyPatience is a day, and room for a late start and a slow copy. The alert ParterreShopBackupStopped has it, too.
const nightlyPatience = 36 * time.Hour

// backsUpOtherwise is the value of shop.backed_up by which an operator says that other tools make the backups.
const backsUpOtherwise = -1

// ExpectBackup records that the next nightly backup is due within a day. It leaves an older version's database alone.
func ExpectBackup(ctx context.Context, database string) error {
	db, err := openExisting(database)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	o, err := readOwner(ctx, db, IsPostgres(database))
	if err == nil && slices.Contains(o.columns, "shop.backed_up") {
		_, err = db.ExecContext(ctx, `update shop set backed_up = $1`, time.Now().UnixMilli())
	}
	return err
}

// BackupAge returns the time since [ExpectBackup]; 0 = no backup is expected.
func (s *Store) BackupAge(ctx context.Context) (time.Duration, error) {
	var at int64
	if err := s.QueryRowContext(ctx, `select backed_up from shop`).Scan(&at); err != nil {
		return 0, err
	}
	if at <= 0 {
		return 0, nil
	}
	return time.Since(time.UnixMilli(at)), nil
}

// IsBackupOverdue reports whether a nightly backup is missing.
func (s *Store) IsBackupOverdue(ctx context.Context) (bool, error) {
	age, err := s.BackupAge(ctx)
	if err != nil {
		return false, err
	}
	return age > nightlyPatience, nil
}

// LacksFirstBackup reports whether the shop has sold for longer than a nightly backup may take, and knows of none.
func (s *Store) LacksFirstBackup(ctx context.Context) (lacks bool, _ error) {
	err := s.QueryRowContext(ctx, `select backed_up = 0
		and exists (select 1 from purchases where sold_at != 0 and sold_at between 1 and $1) from shop`,
		time.Now().Add(-nightlyPatience).UnixMilli()).Scan(&lacks)
	return lacks, err
}

// ExpectNoBackup ends the warnings about nightly backups, until one is made.
func (s *Store) ExpectNoBackup() error {
	return s.ExecTx(`update shop set backed_up = $1`, backsUpOtherwise)
}
