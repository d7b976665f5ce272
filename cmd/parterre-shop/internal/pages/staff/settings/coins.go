package settings

import (
	"maps"
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

const coinsPath = "/staff/rounding"

// coinField is the choice of a currency's smallest coin.
type coinField struct {
	Currency string
	Sizes    []int64
	Chosen   int64
}

// readCoinFields returns a field for each currency that an event has, or that is rounded.
func readCoinFields(v *frame.Visit) (fields []coinField, err error) {
	coins, err := v.Settings.ReadCoins(v.R.Context())
	if err != nil {
		return nil, err
	}
	currencies, err := v.Sale.TillCurrencies(v.R.Context(), "")
	if err != nil {
		return nil, err
	}

	currencies = slices.AppendSeq(currencies, maps.Keys(coins))
	slices.Sort(currencies)
	for _, code := range slices.Compact(currencies) {
		fields = append(fields, coinField{code, shows.CoinSizes, coins[code]})
	}
	return fields, nil
}

func showCoins(v *frame.Visit, fields []coinField) error {
	return v.Show("coins", "Cash rounding", fields)
}

func saveCoins(v *frame.Visit, fields []coinField) error {
	coins := shows.Coins{}
	for _, f := range fields {
		field := "coin:" + f.Currency
		if v.Field(field) == "" {
			continue
		}
		coin, err := strconv.ParseInt(v.Field(field), 10, 64)
		if err != nil || !slices.Contains(f.Sizes, coin) {
			return frame.InvalidAt(field, "Choose the smallest coin for %s from the list.", f.Currency)
		}
		coins[f.Currency] = coin
	}
	if err := v.Settings.SaveCoins(coins); err != nil {
		return err
	}
	return v.Done(coinsPath, "Saved.")
}

func coinsVersion(v *frame.Visit) (string, error) {
	coins, err := v.Settings.ReadCoins(v.R.Context())
	if err != nil {
		return "", err
	}
	return frame.Digest(coins), nil
}
