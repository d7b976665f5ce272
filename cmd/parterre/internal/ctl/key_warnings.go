package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/keypattern"
)

// This file has the warnings about keys that allow more than their maker may expect.

// warnOfNewAccount says which orders a partner's key gains and loses, if its account is new to it. It cannot tell
// whether the account was used before: a revoked key leaves no record, and an operator may not read orders.
func (c *keyConfig) warnOfNewAccount(old, made *client.Key) {
	if old != nil && old.Partner && old.Account == made.Account {
		return
	}

	fmt.Fprintf(c.std.Err, "The key can reach the earlier orders of the account %s, also those of revoked keys.\n"+
		"If another company ever had this account, choose a new --account before you hand the key out.\n", made.Account)
	if old != nil {
		fmt.Fprintf(c.std.Err, "WARNING: the key %s no longer finds the holds and orders that it has made, even paid "+
			"ones.\nFinish its pending payments with a key that has no --partner.\n", made.Key)
	}
}

// warnOfMissingLimits names the limits that other keys of a new key's account have, and the new key lacks. A failed
// read is no error, since the key was made.
func (c *keyConfig) warnOfMissingLimits(ctx context.Context, api *client.Client, made *client.Key) {
	keys, err := c.visibleKeys(ctx, api)
	if err != nil {
		fmt.Fprintf(c.std.Err, "The account's other keys could not be read, to compare their limits: %v\n", err)
		return
	}

	own := limitFlags(made)
	for i := range keys {
		other := &keys[i]
		missing := slices.DeleteFunc(limitFlags(other), func(flag string) bool { return slices.Contains(own, flag) })
		if other.Account == made.Account && len(missing) > 0 {
			fmt.Fprintf(c.std.Err, "WARNING: the key %s of the same account has limits that %s does not inherit: %s.\n"+
				"To add them, repeat this command with those flags. The secret stays the same.\n",
				other.Key, made.Key, strings.Join(missing, ", "))
		}
	}
}

// limitFlags returns the flags that limit a key, among those whose default is no limit.
func limitFlags(k *client.Key) []string {
	var flags []string
	if len(k.Events) > 0 {
		flags = append(flags, "--events")
	}
	if len(k.Charts) > 0 {
		flags = append(flags, "--charts")
	}
	if len(k.Addresses) > 0 {
		flags = append(flags, "--addresses")
	}
	if k.ExpiresAt != nil {
		flags = append(flags, "--expires")
	}
	return flags
}

// warnOfPatterns prints a key's patterns that end within an organiser's name, since they also match other organisers.
// It does not rely on the answer's warnings, which name no pattern, and which older nodes do not send.
func (c *keyConfig) warnOfPatterns(k *client.Key) {
	for _, pattern := range slices.Concat(k.Events, k.Charts) {
		if keypattern.IsOpenPrefix(pattern) {
			fmt.Fprintf(c.std.Err, "WARNING: %s also matches names such as %s-west. To keep organisers apart, end a "+
				"prefix of events with a colon, and a prefix of charts with a dot.\n", pattern, strings.TrimSuffix(pattern, "*"))
		}
	}
}

const partnerAdvice = `A partner can evade its limits by sending no key. "parterre access on" prevents that.`

// warnOfAccessMode prints a warning if requests need no key. A failed read is no error, since the key was made.
func (c *keyConfig) warnOfAccessMode(ctx context.Context, api *client.Client) {
	now, err := api.Access(ctx)
	if err != nil {
		fmt.Fprintf(c.std.Err, "The access mode could not be read: %v\n", err)
		return
	}
	if now.Mode != "on" {
		fmt.Fprintf(c.std.Err, "WARNING: access control is %s. %s\n", now.Mode, partnerAdvice)
	}
}

// warnOfPartners names the partners' keys. A failed read is no error, since the access mode was set.
func (c *keyConfig) warnOfPartners(ctx context.Context, api *client.Client) {
	keys, err := c.visibleKeys(ctx, api)
	if err != nil {
		fmt.Fprintf(c.std.Err, "The keys could not be read, to look for partners: %v\n", err)
		return
	}
	c.warnOfKeys(keys, isPartner, "belong to partners, but requests need no key now", partnerAdvice)
}

const wideAdvice = "Keys that were made before feature level 8 do that, unless you name their charts with --charts."

// isWide reports whether a key is for some events only, but reaches all charts without saying so. It does not rely on
// the answer's warnings, which older nodes do not send.
func isWide(k *client.Key) bool {
	return len(k.Events) > 0 && !slices.Contains(k.Events, "*") && len(k.Charts) == 0 && !k.OwnCharts
}

// isScopedOperator reports whether a key has limits that it can evade, by making another key.
func isScopedOperator(k *client.Key) bool {
	return slices.Contains(k.Roles, ops.Operator.String()) && len(k.Events)+len(k.Charts) > 0
}

func isPartner(k *client.Key) bool { return k.Partner }

// warnOfKeys prints the names of the keys that have a fault, if there are any.
func (c *keyConfig) warnOfKeys(keys []client.Key, hasFault func(*client.Key) bool, fault, advice string) {
	var names []string
	for i := range keys {
		if hasFault(&keys[i]) {
			names = append(names, keys[i].Key)
		}
	}
	if len(names) > 0 {
		fmt.Fprintf(c.std.Err, "WARNING: these keys %s: %s. %s\n", fault, strings.Join(names, ", "), advice)
	}
}
