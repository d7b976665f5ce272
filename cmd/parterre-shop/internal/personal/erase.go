package personal

import "database/sql"

// ForgetDevices deletes the devices that follow a purchase.
func ForgetDevices(tx *sql.Tx, purchase string) error {
	_, err := tx.Exec(`delete from subscribers where purchase = $1 and purchase != ''`, purchase)
	return err
}
