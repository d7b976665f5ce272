package shows

import (
	"context"
	"database/sql"
)

// Coins has the smallest coin to which cash is rounded, by currency, in minor units. Other currencies are not rounded.
type Coins map[string]int64

// CoinSizes are the coins that a house can choose.
var CoinSizes = []int64{5, 10, 50, 100, 500}

// ReadCoins returns the coins of all currencies.
func (t Tables) ReadCoins(ctx context.Context) (Coins, error) {
	coins := Coins{}
	for scan := range t.Store.Rows(ctx, `select currency, coin from coins`) {
		var code string
		var coin int64
		if err := scan(&code, &coin); err != nil {
			return nil, err
		}
		coins[code] = coin
	}
	return coins, nil
}

// SaveCoins replaces the coins of all currencies.
func (t Tables) SaveCoins(coins Coins) error {
	return t.Store.Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`delete from coins`)
		for code, coin := range coins {
			if err == nil {
				_, err = tx.Exec(`insert into coins (currency, coin) values ($1, $2)`, code, coin)
			}
		}
		return err
	})
}
