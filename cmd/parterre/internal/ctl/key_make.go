package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre key make`, which makes an API key or changes its permissions.

func (c *keyConfig) newMake() *cobra.Command {
	cmd := c.command(c.std, "make NAME", "Make a key and print its secret; or change an existing key's permissions",
		cobra.ExactArgs(1), c.make)
	cmd.Example = "  KEY=$(parterre key make shop --role seller --events 'tour-2027:*')\n" +
		"  parterre key make agency-1 --role seller --partner --account agency --allotments agency"

	f := cmd.Flags()
	k := &c.key
	f.Func("role",
		"`roles`: reader, seller, pricing, box_office, gate, planner, gateway or operator; several are possible",
		listInto(&k.Roles))
	f.Func("events",
		"`events` that the key may use; a name may end with *, to match a prefix (default: all)", listInto(&k.Events))
	f.Func("charts",
		"`charts` that the key may use, written as for --events (default: all; with --events: the charts of those "+
			"events, and the organiser's uploads)", listInto(&k.Charts))
	f.Func("allotments",
		"`allotments` that the key may sell from, written as for --events; open = places in no allotment "+
			"(default: open)", listInto(&k.Allotments))
	f.Func("origins", "`origins` of web pages that may use buyer tokens of this key, as https://shop.example",
		listInto(&k.Origins))
	f.Func("addresses",
		"IP `addresses` and networks from which the key may be used (default: all)", listInto(&k.Addresses))

	f.BoolVar(&k.PersonalIDs, "personal-ids", false,
		"allow buyers and references that look like names or e-mail addresses")
	f.Func("account",
		"`name` of the key's account; API keys of one account share their idempotency keys, so give a "+
			"replacement the old key's account (default: the key's name)",
		func(text string) error {
			k.Account = text
			return notEmpty(text)
		})
	f.BoolVar(&k.Partner, "partner", false,
		"permanently confine the key to the holds and orders of its account; needs --account and --allotments")

	f.Func("expires", "`when` it expires: after a day, as 2027-12-31 (local time), or at a time, as 2027-12-31T18:00:00Z "+
		"(default: never)", c.setExpiry)
	f.BoolVar(&c.dropLimits, "drop-limits", false,
		"let an existing key lose the limits and the account that this command leaves out")
	_ = cmd.MarkFlagRequired("role") // the flag exists
	return cmd
}

// notEmpty rejects an empty value, as from an unset shell variable, which would otherwise mean all events, addresses
// and so on.
func notEmpty(text string) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("it is empty: give a value, or leave the flag out")
	}
	return nil
}

// listInto returns a parser for a list flag, whose values may be comma-separated or repeated.
func listInto(list *[]string) func(string) error {
	return func(text string) error {
		*list = append(*list, cli.List(text)...)
		return notEmpty(text)
	}
}

// setExpiry parses --expires. A date without a time means the end of that day.
func (c *keyConfig) setExpiry(text string) error {
	end, err := cli.Time(text)
	if err != nil {
		return err
	}
	if end.IsDay {
		end.Time = end.AddDate(0, 0, 1)
	}
	c.key.ExpiresAt = &end.Time
	return nil
}

// make creates a key, or changes the permissions of an existing one. Only a new key's secret goes to standard output,
// so that a script can capture it.
func (c *keyConfig) make(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	old, err := api.Key(ctx, args[0])
	if err != nil && client.CodeOf(err) != unknownKey {
		return err
	}

	// The cluster refuses any change of a join key, so no flags would help.
	if old != nil && !c.dropLimits && !slices.Contains(old.Roles, access.RoleJoin) {
		if omitted := omittedLimits(old, &c.key); len(omitted) > 0 {
			return cli.Fail(cli.ExitFailure, fmt.Errorf("the key %s exists, and would lose these limits:\n  %s\n"+
				"Nothing was changed. Repeat them, or add --drop-limits to remove them", args[0], strings.Join(omitted, " ")))
		}
	}

	made, err := api.PutKey(ctx, args[0], c.key)
	if err != nil {
		return err
	}
	c.warnOfPending(made.PendingNodes)
	if isWide(made) {
		fmt.Fprintf(c.std.Err, "WARNING: the key %s is for some events, but reaches all charts. %s\n", made.Key, wideAdvice)
	}
	c.warnOfPatterns(made)
	if made.Partner {
		c.warnOfAccessMode(ctx, api)
		c.warnOfNewAccount(old, made)
	}
	if made.Secret == "" { // only a new key comes with its secret
		c.printKeyChange(old, made)
		return nil
	}

	fmt.Fprintf(c.std.Err, "The key %s allows: %s.\nThis is its secret, which is shown only now:\n", made.Key,
		strings.Join(allowed(made), "; "))
	if _, err := fmt.Fprintln(out, made.Secret); err != nil {
		return cli.Fail(cli.ExitFailure, fmt.Errorf("the key %s is made, but its secret could not be written: %w\n"+
			"Revoke the key, and make it again", made.Key, err))
	}

	if c.key.Account != "" {
		c.warnOfMissingLimits(ctx, api, made)
	}
	return nil
}

// omittedLimits returns the flags, written for a shell, that repeat those limits of a key which its new settings lack.
// The account counts as a limit: under another account, the retry of a sale would sell again.
func omittedLimits(old *client.Key, next *client.KeySettings) []string {
	var flags []string
	omit := func(flag string, values ...string) {
		flags = append(flags, flag+" '"+strings.ReplaceAll(strings.Join(values, ","), "'", `'\''`)+"'")
	}

	for _, list := range []struct {
		flag      string
		old, next []string
	}{
		{"--events", old.Events, next.Events},
		{"--charts", old.Charts, next.Charts},
		{"--allotments", old.Allotments, next.Allotments},
		{"--addresses", old.Addresses, next.Addresses},
	} {
		// A key without --allotments sells open places, so it gains nothing if it could sell those before.
		hadDefault := slices.Contains(list.old, "*") || list.flag == "--allotments" && slices.Contains(list.old, "open")
		if len(list.old) > 0 && len(list.next) == 0 && !hadDefault {
			omit(list.flag, list.old...)
		}
	}

	if old.Account != "" && old.Account != old.Key && next.Account == "" {
		omit("--account", old.Account)
	}
	if old.ExpiresAt != nil && next.ExpiresAt == nil {
		omit("--expires", old.ExpiresAt.UTC().Format(time.RFC3339))
	}
	return flags
}

// printKeyChange prints how an existing key has changed.
func (c *keyConfig) printKeyChange(old, made *client.Key) {
	fmt.Fprintf(c.std.Err, "The key %s was there already, and keeps its secret.\n", made.Key)

	now := allowed(made)
	if old == nil { // another command made it meanwhile
		old = made
	}
	for i, before := range allowed(old) {
		if before != now[i] {
			fmt.Fprintf(c.std.Err, "Changed: %s → %s\n", before, now[i])
		}
	}

	fmt.Fprintf(c.std.Err, "It allows: %s.\n"+
		"Is its secret lost? Revoke the key and make it again, or make another one with --account %s.\n",
		strings.Join(now, "; "), made.Account)
}

// allowed describes a key's permissions, always in the same order.
func allowed(k *client.Key) []string {
	personal := "pseudonyms only"
	if k.PersonalIDs {
		personal = "also names and e-mail addresses"
	}

	events, charts := orAll(k.Events), describeCharts(k)
	allotments := cmp.Or(strings.Join(k.Allotments, ", "), "open")
	switch {
	case slices.Equal(k.Roles, []string{ops.Operator.String()}):
		const none = "none, but it can make keys for all"
		events, charts, allotments = none, none, none
	case slices.Contains(k.Roles, ops.BoxOffice.String()):
		allotments = "all"
	}

	return []string{
		"roles: " + strings.Join(k.Roles, ", "), "events: " + events, "charts: " + charts, "allotments: " + allotments,
		"from: " + orAll(k.Addresses), "pages of: " + cmp.Or(strings.Join(k.Origins, ", "), "no other origin"),
		"buyers: " + personal, "account: " + describeAccount(k), "expires: " + expiry(k),
	}
}

func describeAccount(k *client.Key) string {
	if k.Partner {
		return k.Account + ", a partner that reaches only its own holds and orders"
	}
	return k.Account
}
