package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/keypattern"
)

// This file has `parterre key`, which makes, lists and revokes API keys, and `parterre access`, which sets whether
// requests need a key.

// keyConfig holds the settings of the commands about API keys.
type keyConfig struct {
	AskConfig
	std        cli.Streams
	key        client.KeySettings
	dropLimits bool
}

func newKey(std cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "key",
		Short: "Make, list and revoke API keys",
		Long: "Make, list and revoke API keys. The owner of a node's data directory needs no key for that: on the node's\n" +
			"own machine, these commands use the socket in --data, unless --endpoints are given.",
	}
	cli.Group(root)

	c := &keyConfig{std: std}
	c.Register(root.PersistentFlags(), 30*time.Second, "give up after this long")

	list := c.command(std, "list", "Show the keys and what they allow", cobra.NoArgs, c.list)
	c.RegisterOutput(list.Flags())
	root.AddCommand(
		c.newMake(), list,
		c.command(std, "revoke NAME", "Revoke a key at every node", cobra.ExactArgs(1), c.revoke),
		c.command(std, "rotate-tokens", "Make a new key that signs buyer and desk tokens, and keep only the previous one",
			cobra.NoArgs, c.rotate),
	)
	return root
}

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

// unknownKey is the code with which a node answers a request about a key that does not exist.
const unknownKey = "unknown_key"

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

const wideAdvice = "Keys that were made before feature level 8 do that, unless you name their charts with --charts."

// isWide reports whether a key is for some events only, but reaches all charts without saying so. It does not rely on
// the answer's warnings, which older nodes do not send.
func isWide(k *client.Key) bool {
	return len(k.Events) > 0 && !slices.Contains(k.Events, "*") && len(k.Charts) == 0 && !k.OwnCharts
}

func describeCharts(k *client.Key) string {
	switch {
	case k.OwnCharts:
		return "its own"
	case isWide(k):
		return "all (wide)"
	}
	return orAll(k.Charts)
}

// isScopedOperator reports whether a key has limits that it can evade, by making another key.
func isScopedOperator(k *client.Key) bool {
	return slices.Contains(k.Roles, ops.Operator.String()) && len(k.Events)+len(k.Charts) > 0
}

func isPartner(k *client.Key) bool { return k.Partner }

func describeAccount(k *client.Key) string {
	if k.Partner {
		return k.Account + ", a partner that reaches only its own holds and orders"
	}
	return k.Account
}

func orAll(list []string) string { return cmp.Or(strings.Join(list, ", "), "all") }

func expiry(k *client.Key) string {
	if k.ExpiresAt == nil {
		return "never"
	}
	return k.ExpiresAt.Local().Format(time.RFC3339)
}

func (c *keyConfig) list(ctx context.Context, api *client.Client, _ []string, out io.Writer) error {
	keys, err := api.Keys(ctx)
	if err != nil {
		return err
	}
	if err := c.Print(out, keys, func(out io.Writer) error { return printKeys(out, keys) }); err != nil {
		return err
	}

	c.warnOfKeys(keys, isWide, "are for some events, but reach all charts", wideAdvice)
	c.warnOfKeys(keys, isScopedOperator, "name events or charts, but can make keys for everything",
		"Take the role operator away from them.")
	return nil
}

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

func printKeys(out io.Writer, keys []client.Key) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NAME\tID\tROLES\tEVENTS\tCHARTS\tFROM\tEXPIRES\tMADE\tBY\tPARTNER")
	for i := range keys {
		k := &keys[i]
		partner := ""
		if k.Partner {
			partner = k.Account
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", k.Key, k.ID, strings.Join(k.Roles, ", "),
			orAll(k.Events), describeCharts(k), orAll(k.Addresses), expiry(k), k.CreatedAt.Format(time.DateOnly),
			k.CreatedBy, partner)
	}
	return table.Flush()
}

func (c *keyConfig) revoke(ctx context.Context, api *client.Client, args []string, _ io.Writer) error {
	// The key is looked up first, so that a mistyped name is not reported as revoked.
	if _, err := api.Key(ctx, args[0]); client.CodeOf(err) == unknownKey {
		return cli.Fail(cli.ExitFailure, fmt.Errorf("there is no key %s: `parterre key list` shows all", args[0]))
	}

	after, err := api.DeleteKey(ctx, args[0])
	if err != nil {
		return err
	}

	fmt.Fprintf(c.std.Err, "The key %s is revoked.\n", args[0])
	c.warnOfPending(after.PendingNodes)
	return nil
}

func (c *keyConfig) rotate(ctx context.Context, api *client.Client, _ []string, _ io.Writer) error {
	after, err := api.RotateTokenKeys(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.std.Err, "A new key signs buyer and desk tokens. The previous key stays valid until the next\n"+
		"rotation. After a theft, rotate twice in all: that ends all earlier tokens and links to the desk.")
	c.warnOfPending(after.PendingNodes)
	return nil
}

// warnOfPending prints the nodes that have not received a change yet.
func (c *keyConfig) warnOfPending(pending []string) {
	if len(pending) > 0 {
		fmt.Fprintf(c.std.Err, "Unreachable or slow nodes that do not have the change yet: %s\n",
			strings.Join(pending, ", "))
	}
}

// newAccess creates `parterre access [off|warn|on]`.
func newAccess(std cli.Streams) *cobra.Command {
	c := &keyConfig{std: std}
	force := false
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		if len(args) == 0 {
			return c.showAccess(ctx, api, out)
		}
		return c.setAccess(ctx, api, args[0], force)
	}

	cmd := c.command(std, "access [off|warn|on]", "Show or set what happens to requests that no key allows",
		cobra.MatchAll(cobra.MaximumNArgs(1), cobra.OnlyValidArgs), do)
	cmd.Long = "Set what happens to requests that no key allows: off allows them, warn allows and logs them,\n" +
		"on refuses them. Without an argument: show what each node does.\n" +
		"A node's own --auth overrides this setting."
	cmd.ValidArgs = []string{"off", "warn", "on"}
	cmd.Flags().BoolVar(&force, "force", false, "switch to on even if no API key exists")
	c.Register(cmd.Flags(), 30*time.Second, "give up after this long")
	return cmd
}

func (c *keyConfig) setAccess(ctx context.Context, api *client.Client, mode string, force bool) error {
	before, err := api.Access(ctx)
	if err != nil {
		return err
	}
	if mode == "on" && before.Keys == 0 && !force {
		return cli.Fail(cli.ExitFailure, errors.New("there is no key yet: all requests would be refused except from the "+
			"nodes' own machines. Make one first (parterre key make NAME --role operator), or add --force"))
	}

	after, err := api.SetAccess(ctx, mode)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.std.Err, "Access control is %s. Keys: %d.\n", after.Mode, after.Keys)
	c.warnOfPending(after.PendingNodes)

	if after.Mode != "on" {
		c.warnOfPartners(ctx, api)
	}

	_, err = c.modes(ctx, api, after.Mode) // only for its warnings
	return err
}

func (c *keyConfig) showAccess(ctx context.Context, api *client.Client, out io.Writer) error {
	now, err := api.Access(ctx)
	if err != nil {
		return err
	}
	nodes, err := c.modes(ctx, api, now.Mode)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "cluster: %s, keys: %d\n", now.Mode, now.Keys)
	for i := range nodes {
		fmt.Fprintf(out, "%s: %s\n", nodes[i].Node, cmp.Or(nodes[i].Auth, "not known"))
	}
	return nil
}

// modes returns the nodes' statuses, and warns about nodes whose access mode differs from the cluster's.
func (c *keyConfig) modes(ctx context.Context, api *client.Client, mode string) ([]client.NodeStatus, error) {
	seen, err := api.Cluster(ctx)
	if err != nil {
		return nil, err
	}

	for i := range seen.Nodes {
		if n := &seen.Nodes[i]; n.Auth != "" && n.Auth != mode {
			fmt.Fprintf(c.std.Err, "WARNING: access control is %s at %s, which was started with --auth %s.\n",
				n.Auth, n.Node, n.Auth)
		}
	}
	return seen.Nodes, nil
}
