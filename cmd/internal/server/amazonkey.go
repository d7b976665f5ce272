package server

import (
	"errors"
	"net/url"
	"strings"
)

// This file keeps a setup from sending another store's key to Amazon. sudo drops AWS_ENDPOINT_URL, so the key's form may
// be the only sign that the operator means another store.

var errNoAmazonKey = errors.New("the key's ID is not of Amazon's form (AKIA… or ASIA…), but an address without an " +
	"endpoint leads to Amazon: add ?endpoint=HOST:PORT to the address, or ?endpoint=s3.amazonaws.com if you mean Amazon " +
	"(with & after another parameter)")

// checkKeyFits returns an error if a bucket's address has no endpoint, and the key of this process is not Amazon's.
func checkKeyFits(address string) error {
	_, rawQuery, _ := strings.Cut(address, "?")
	query, _ := url.ParseQuery(rawQuery) // package archive refuses a malformed query
	if query.Get("endpoint") != "" {
		return nil
	}

	id := keyID()
	usesRole := id == "" || id == roleAnswer
	if usesRole || strings.HasPrefix(id, "AKIA") || strings.HasPrefix(id, "ASIA") {
		return nil
	}
	return errNoAmazonKey
}
