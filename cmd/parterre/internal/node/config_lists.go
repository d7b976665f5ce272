package node

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/internal/clientaddr"
	"github.com/parterre/parterre/internal/lastcopy"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file parses the settings of `parterre serve` whose text has parts, such as lists of members, URLs and rate
// limits. It turns them into the options of the packages cluster, archive and httpapi.

// joinAddresses returns the addresses of --join.
func (c *Config) joinAddresses() ([]string, error) {
	if c.Join == "" {
		return nil, nil
	}

	addrs, err := cluster.JoinAddresses(c.Join)
	if err != nil {
		return nil, fmt.Errorf("--join: %w", err)
	}
	for _, addr := range addrs {
		if err := CheckRemote(addr); err != nil {
			return nil, fmt.Errorf("--join: %w", err)
		}
	}
	return addrs, nil
}

// publicURLs returns the addresses of --public-urls, without trailing slashes.
func (c *Config) publicURLs() ([]string, error) {
	var addresses []string
	for part := range strings.SplitSeq(c.PublicURLs, ",") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		if !IsBrowserAddress(part) {
			return nil, fmt.Errorf("--public-urls: %q is not http://host or https://host, with or without a path", part)
		}
		addresses = append(addresses, strings.TrimRight(part, "/"))
	}
	return addresses, nil
}

// IsBrowserAddress reports whether a text is http://host or https://host, with or without a path.
func IsBrowserAddress(text string) bool {
	u, err := url.Parse(text)
	if err != nil {
		return false
	}
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	hasNothingElse := u.Scheme+"://"+u.Host+u.EscapedPath() == text // no user, query or fragment
	return isWeb && u.Host != "" && hasNothingElse
}

// archiveOptions returns the options for archiving the log. It does not try to write: an unavailable archive must not
// prevent a start.
func (c *Config) archiveOptions(keys *disk.Keys) (archive.Options, error) {
	o := archive.Options{Interval: c.ArchiveInterval, Keep: time.Duration(c.ArchiveDays) * 24 * time.Hour}
	if c.Archive == "" || c.Archive == lastcopy.Declined { // Declined is "none": the operator wants no backups
		return o, nil
	}

	var err error
	if o.Store, err = archive.Open(c.Archive); err != nil {
		return o, FlagError("archive", "%w", err)
	}
	o.Store = archive.Encrypted(o.Store, keys)
	return o, nil
}

// adminHosts returns the names of --admin-hosts.
func (c *Config) adminHosts() []string {
	return slices.DeleteFunc(cli.List(c.AdminHosts), func(name string) bool { return name == "" })
}

// setMembers configures whether the node founds a cluster, joins one, or restarts as a member. A member's data
// directory has the member list, so the settings of its first start are not needed.
func (c *Config) setMembers(into *cluster.Config) error {
	var err error
	founds := c.Cluster != "" || (c.Join == "" && !cluster.HasData(c.Data))
	if founds {
		into.Partitions = c.Partitions
		into.Members, err = c.foundingMembers()
		return err
	}

	into.Role = cluster.Role(c.Role)
	into.Peer = c.Peer
	if host, port, err := net.SplitHostPort(c.Advertise); err == nil {
		into.Peer = net.JoinHostPort(host, port) // without the brackets that a manifest puts around any address
	}

	if into.Join, err = c.joinAddresses(); err != nil {
		return err
	}
	if c.joinsItself { // a gateway without --node adds itself to the cluster, and needs an API key for that
		into.JoinKey, err = ReadKey(c.KeyFile)
	}
	return err
}

// foundingMembers returns the founding nodes of --cluster. An empty flag means this node alone.
func (c *Config) foundingMembers() ([]raftlog.Member, error) {
	if c.Cluster == "" {
		return []raftlog.Member{{Node: c.Node, Peer: c.Peer}}, nil
	}

	check := CheckRemote
	if cluster.HasData(c.Data) {
		check = checkAddress // the cluster exists: an upgrade must not reject the addresses that founded it
	}
	members, err := ReadMembers(c.Cluster, check)
	if err != nil {
		return nil, fmt.Errorf("--cluster: %w", err)
	}

	if len(members) > cluster.MaxMembers {
		return nil, fmt.Errorf("--cluster: names %d nodes, but at most %d are allowed", len(members), cluster.MaxMembers)
	}
	if !slices.ContainsFunc(members, func(m raftlog.Member) bool { return m.Node == c.Node }) {
		return nil, fmt.Errorf("--cluster: does not name this node, %q", c.Node)
	}
	return members, nil
}

// ReadMembers parses a list of name=host:port with commas between them, and calls check for each address.
func ReadMembers(text string, check func(addr string) error) ([]raftlog.Member, error) {
	var members []raftlog.Member
	seen := map[string]bool{}
	for part := range strings.SplitSeq(text, ",") {
		name, addr, ok := strings.Cut(strings.TrimSpace(part), "=")
		if !ok || name == "" || addr == "" {
			return nil, fmt.Errorf("%q is not name=host:port", part)
		}
		if !cluster.ValidName(name) {
			return nil, fmt.Errorf("%q is not a valid node name", name)
		}
		if err := check(addr); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}

		if seen[name] || seen[addr] {
			return nil, fmt.Errorf("%q is listed twice", part)
		}
		seen[name] = true
		seen[addr] = true
		members = append(members, raftlog.Member{Node: name, Peer: addr})
	}
	return members, nil
}

// setClientLimits copies --trusted-proxies and the per-client limits into o.
func (c *Config) setClientLimits(o *httpapi.Options) error {
	l := &o.Limits
	l.UnpaidPerBuyer = c.UnpaidPerBuyer
	l.UnpaidPerAddress = c.UnpaidPerAddress
	l.ArrivingPerClient = c.BodiesPerClient

	var err error
	o.TrustedProxies, err = parseProxies(c.TrustedProxies)
	errs := []error{err}

	rates := []struct {
		flag, text string
		into       *httpapi.Rate
	}{
		{"rate-new", c.RateNew, &l.NewRate},
		{"rate-existing", c.RateExisting, &l.ExistingRate},
		{"rate-per-key", c.RatePerKey, &l.KeyRate},
		{"rate-per-buyer", c.RatePerBuyer, &l.BuyerRate},
		{"rate-per-address", c.RatePerAddress, &l.BuyersAddressRate},
	}
	for _, rate := range rates {
		*rate.into, err = parseRate(rate.flag, rate.text)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// parseRate parses a rate and a burst, such as "20/s,40" or "1,000/s, 4,000 at once". The burst is how many requests
// may come at once; by default it is one second's requests. An empty text means no limit.
func parseRate(flag, text string) (httpapi.Rate, error) {
	if text == "" {
		return httpapi.Rate{}, nil
	}
	invalid := fmt.Errorf("--%s: %q is not a rate and a burst, such as 20/s,40 or 0.5/s,10", flag, text)

	rateText, burstText, hasUnit := strings.Cut(strings.TrimSpace(text), "/s")
	if !hasUnit {
		return httpapi.Rate{}, invalid
	}
	perSecond, ok := parsePerSecond(rateText)
	if !ok {
		return httpapi.Rate{}, invalid
	}
	if burstText == "" {
		return httpapi.Rate{PerSecond: perSecond, Burst: int(math.Ceil(perSecond))}, nil
	}

	burst, ok := parseBurst(burstText)
	if !ok {
		return httpapi.Rate{}, invalid
	}
	return httpapi.Rate{PerSecond: perSecond, Burst: burst}, nil
}

// parsePerSecond parses the part of a rate before "/s", such as "0.5" or "1,000".
func parsePerSecond(text string) (perSecond float64, ok bool) {
	const maxPerSecond = 1e6

	perSecond, err := strconv.ParseFloat(text, 64)
	if err != nil { // it may have separators of thousands
		whole, err := typed.Whole(text)
		if err != nil {
			return 0, false
		}
		perSecond = float64(whole)
	}
	return perSecond, perSecond > 0 && perSecond <= maxPerSecond // false for NaN
}

// parseBurst parses the part of a rate after "/s", such as ",40" or ", 4,000 at once".
func parseBurst(text string) (burst int, ok bool) {
	text, hasComma := strings.CutPrefix(strings.TrimSpace(text), ",")
	if !hasComma {
		return 0, false
	}

	text = typed.Trim(strings.TrimSuffix(text, "at once"))
	whole, err := typed.Whole(strings.TrimPrefix(text, "+"))
	if err != nil {
		return 0, false
	}
	burst = int(whole)
	return burst, burst >= 1
}

// parseProxies parses comma-separated addresses and networks.
func parseProxies(text string) ([]string, error) {
	var proxies []string
	for part := range strings.SplitSeq(text, ",") {
		part = strings.TrimSpace(part)
		if part == "" {
			continue
		}
		if _, err := clientaddr.ParseProxies([]string{part}); err != nil {
			return nil, fmt.Errorf("--trusted-proxies: %w", err)
		}
		proxies = append(proxies, part)
	}
	return proxies, nil
}

// ReadKey returns the API key from the file, or from the environment if file is "".
func ReadKey(file string) (string, error) {
	if file == "" {
		return typed.Key(os.Getenv(cli.KeyVariable)), nil
	}
	key, err := typed.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("--key-file: %w", err)
	}
	return typed.Key(string(key)), nil
}
