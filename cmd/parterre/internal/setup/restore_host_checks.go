package setup

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/ctl"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/internal/authority"
	"github.com/parterre/parterre/internal/osuser"
	"github.com/parterre/parterre/raftlog/archive"
)

// This file has the checks that `parterre setup --restore` makes before it writes anything. They choose the hourly copy
// (r.content) and the cluster at the backup address (r.restore, opened as r.place). Above all, they make sure that the
// former server, which this host replaces, no longer runs: both would sell the same seats. r.node has this host's
// settings.

const (
	// quietPoll is the time between two checks whether the archive grows.
	quietPoll = 5 * time.Second
	// formerShopTimeout is how long the former server may take to answer.
	formerShopTimeout = 3 * time.Second

	shownTime = "2006-01-02 15:04:05 MST"
	// switchOff is the remedy for a former server that still runs.
	switchOff = "Both servers would sell the same seats: switch the former one off, and run this again"
	// joinOrStop is the remedy for former nodes that still run.
	joinOrStop = "If two nodes of three run, add a token from `parterre member token`: then no sale is lost. " +
		"Else switch all former servers off, and run this again"
)

// planRestore makes all checks, and returns the work that unpacks the copy.
func (r *restoring) planRestore(ctx context.Context) (setupWork, error) {
	if err := inTurn(ctx, r.checkHostIsEmpty, r.openPlace, r.chooseCopy, r.checkShopIsOff); err != nil {
		return nil, err
	}

	if r.token == nil {
		if err := inTurn(ctx, r.checkNodeFits, r.readArchive); err != nil {
			return nil, err
		}
		return r.unpackServer, nil
	}

	// With a token, the cluster has survived. This host joins it, and takes only the shop from the copy.
	if !r.content.HasShop {
		return nil, errors.New("a node without a shop needs only the token: leave --restore out, or add --copy")
	}
	signer, err := authority.Parse(r.content.Content(offsite.SettingsFolder + filepath.Base(server.Authority)))
	if err != nil || signer.Fingerprint() != r.token.Fingerprint {
		return nil, errors.New("the token is of another cluster than the copy: check the address, or run " +
			"`parterre member token` on a node of the shop's cluster")
	}

	if err := r.confirm(ctx, "The cluster has all sales"); err != nil {
		return nil, err
	}

	if server.Exists(server.ShopSettings) { // an earlier run has joined
		return r.unpackBesideNode, nil
	}
	join, err := r.planJoining(ctx)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) error { return inTurn(ctx, join, r.unpackBesideNode) }, nil
}

// checkHostIsEmpty returns an error if a restore would overwrite data that it has not written itself.
func (r *restoring) checkHostIsEmpty(context.Context) error {
	if r.hasBegun { // an earlier run of this restore has changed the host, so the data is its own
		return nil
	}

	// Partial result: hasShop is used even if the directory could not be read in full. The refusals below name a
	// remedy, so they come before that error.
	hasShop, err := server.HasFiles(server.ShopData)
	switch {
	case server.Exists(server.Replaced):
		return server.ErrReplaced
	case hasShop || server.Exists(server.ShopSettings):
		return fmt.Errorf("this host has a shop. If only its database is damaged, run `sudo parterre-shop restore`. Else "+
			"take a fresh host, or stop both services and move %s, %s and %s away", server.ShopSettings, server.ShopData,
			r.node.Data())
	case r.token != nil: // joining has its own checks
		return err
	case r.hasData():
		return fmt.Errorf("this host has a node's data: take a fresh host, or stop the node and move %s away. To restore "+
			"only a shop, add a token from `parterre member token`", r.node.Data())
	case r.pending != "":
		return fmt.Errorf("this host has begun to %s: take a fresh host, or delete %s", r.pending, pendingSetup)
	}
	// CheckUnits refuses if the operator has replaced the node's systemd unit. The text says what to do instead.
	unitErr := server.CheckUnits("/", `follow the manual's page "Restore a cluster"`, server.NodeUnit)
	return errors.Join(err, unitErr)
}

// openPlace opens the backup address as r.place. It asks for the credentials and the recovery key, and checks both.
func (r *restoring) openPlace(ctx context.Context) (err error) {
	if err := r.prompt().FindCredentials(ctx, string(r.restore)); err != nil {
		return err
	}

	if r.place, err = r.restore.open(); err != nil {
		return err
	}
	if err := r.restore.checkElsewhere(r.node); err != nil {
		return err
	}

	if err := r.restore.try(ctx, r.place); err != nil { // the restored server goes on writing there
		return err
	}

	if r.key, err = parseRecoveryKey(r.prompt().AskSecret(ctx, "Recovery key: ")); err != nil {
		return err
	}
	owner, err := r.place.Owner(ctx, r.key.Recipient())
	if err != nil {
		return r.restore.failure(err)
	}
	if owner == offsite.AnotherInstallation {
		return fmt.Errorf("this recovery key is not that of the backups at %s: check the key and the address's path", r.restore)
	}
	return nil
}

// chooseCopy reads the copy of --copy. Without that flag it takes the newest copy of the shop's server, or else of any.
func (r *restoring) chooseCopy(ctx context.Context) error {
	names, err := r.place.Names(ctx, time.Now())
	if err != nil {
		return r.restore.failure(err)
	}

	if len(names) == 0 {
		return fmt.Errorf("%s has no copy of a server: check its path. If it has only a cluster's archive, use "+
			"`parterre restore`", r.restore)
	}

	candidates := newestOfEach(names, 1)
	if r.copyName != "" {
		i := slices.IndexFunc(names, func(n offsite.Name) bool { return n.String() == r.copyName })
		if i < 0 {
			return node.FlagError("copy", "there is no such copy. The newest are %v", newestOfEach(names, 3))
		}
		candidates = names[i : i+1]
	}

	for _, name := range candidates {
		content, err := r.place.Read(ctx, name, r.key, nil) // nil skips the shop's database
		if err != nil {
			return fmt.Errorf("%s cannot be read: %w\nTry again, or name another copy with --copy. The newest are %v",
				name, err, newestOfEach(names, 3))
		}

		// The candidates come newest first. An older copy wins only with a shop, or as the first to name a cluster.
		isFirst := r.content == nil
		addsCluster := !isFirst && r.content.Cluster == "" && content.Cluster != ""
		if isFirst || content.HasShop || addsCluster {
			r.name = name
			r.content = content
		}
		if content.HasShop {
			break
		}
	}

	r.progress.Copy = r.name.String()
	r.progress.FormerCluster = r.content.Cluster
	if !r.content.HasShop {
		fmt.Fprintf(r.out, "The copy %s has no shop. If you had one, name an older copy of its host with --copy.\n", r.name)
	}
	warnOfLinks(r.out, r.content)
	return nil
}

// newestOfEach returns the names of each node's newest copies, at most count for a node. names is sorted newest first.
func newestOfEach(names []offsite.Name, count int) (newest []offsite.Name) {
	counts := map[string]int{}
	for _, name := range names {
		counts[name.Node]++
		if counts[name.Node] <= count {
			newest = append(newest, name)
		}
	}
	return newest
}

// checkShopIsOff returns an error if the shop answers at its name, or at an address of the former server. A single
// server's node cannot be asked, since it listens only on its own machine.
func (r *restoring) checkShopIsOff(ctx context.Context) error {
	shop, err := url.Parse(r.content.ShopURL)
	if err != nil {
		return err
	}
	if shop.Scheme != "https" { // shopAnswers recognizes the shop by its certificate, so it needs HTTPS
		return nil
	}

	hosts := []string{shop.Hostname()}
	for _, address := range r.content.Addresses {
		hosts = append(hosts, address.String())
	}

	for _, host := range hosts {
		if shopAnswers(ctx, shop, host) {
			return fmt.Errorf("the shop still answers at %s. %s", host, switchOff)
		}
	}
	return nil
}

// shopAnswers reports whether a host has a certificate for a shop's name, and answers the shop's probe.
func shopAnswers(ctx context.Context, shop *url.URL, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, formerShopTimeout)
	defer cancel()

	probe := "https://" + net.JoinHostPort(host, cmp.Or(shop.Port(), "443")) + "/healthz"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, probe, nil)
	if err != nil {
		return false
	}
	request.Host = shop.Host

	// No secret is sent, and this host need not trust a private authority.
	config := &tls.Config{ServerName: shop.Hostname(), InsecureSkipVerify: true}
	answer, err := (&http.Transport{TLSClientConfig: config, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer answer.Body.Close()

	const alive = "ok\n"
	text, _ := io.ReadAll(io.LimitReader(answer.Body, int64(len(alive))))
	return string(text) == alive && answer.TLS.PeerCertificates[0].VerifyHostname(shop.Hostname()) == nil
}

// checkNodeFits returns an error unless the copy's node can run on this host.
func (r *restoring) checkNodeFits(context.Context) error {
	former := r.former()      // the copy's settings, with this host's address
	if former.isFromSetup() { // only a node that `parterre setup` has made can move to another address
		if err := r.chooseAddress(); err != nil {
			return err
		}
	} else if r.address.IsValid() {
		return node.FlagError("address", "this server keeps the addresses of its settings: leave the flag out")
	}

	if former.hasData() && !r.hasBegun {
		return fmt.Errorf("%s has a node's data: move it away", former.node.Data())
	}

	wanted := maps.Clone(former.node)
	maps.Copy(wanted, r.movedSettings())
	if wanted.CheckPorts() != nil {
		return fmt.Errorf("the node must listen at %s, %s and %s: give this host those addresses, and stop the programs "+
			"that `ss -ltnp` shows there", wanted["http"], wanted["peer"], cmp.Or(wanted["admin"], "its admin port"))
	}

	return cmp.Or(r.checkDataDirectory(former.node), checkServiceMayWrite(former.node.Data()))
}

// checkDataDirectory returns an error if a copy names a directory that the operator has not given to the node. A forged
// copy could name one such as /etc.
func (r *restoring) checkDataDirectory(settings server.Settings) error {
	if settings.Data() == server.NodeData {
		return nil
	}
	if info, err := os.Stat(settings.Data()); err == nil && info.IsDir() && osuser.Of(info).ID == r.user.ID {
		return nil
	}
	return fmt.Errorf("the copy keeps the node's data in %q. If the former server did so, create that directory for the "+
		"user %s, and add it to ReadWritePaths with `systemctl edit parterre`", settings.Data(), server.NodeUser)
}

// readArchive rebuilds the cluster's state in memory, and makes sure that the former cluster has ended.
func (r *restoring) readArchive(ctx context.Context) error {
	former, ends, err := r.chooseCluster(ctx)
	if err != nil {
		return err
	}

	// The watch begins before the rebuild, whose time counts towards it.
	began := time.Now()
	quietTime := quietTimeOf(r.content.Settings)
	fmt.Fprintf(r.out, "Reading the archive, and watching it for %s.\n", quietTime)
	err = r.rebuild(ctx, former.ID)
	if errors.Is(err, archive.ErrNotEncrypted) {
		return fmt.Errorf("the archive cannot be read: %w\nThe copy %s says that the node encrypts, so a stranger may have "+
			"written this archive. If you have given the node a key but no new address, name a copy from before that "+
			"change with --copy", err, r.name)
	}
	if err != nil {
		return fmt.Errorf("the archive cannot be read: %w\n`parterre backup verify` says more", err)
	}

	if answering := r.remains.Answering(ctx); len(answering) > 0 {
		return fmt.Errorf("the former cluster still answers: %s. %s", strings.Join(answering, ", "), joinOrStop)
	}

	// A former server that cannot be reached from here may still run. Its archive then grows.
	checkQuiet := func() error {
		now, err := r.place.Ends(ctx, former)
		if err != nil {
			return r.restore.failure(err)
		}
		if !slices.Equal(now, ends) {
			return errors.New("the archive still grows, so a former server runs. " + joinOrStop)
		}
		return nil
	}

	for time.Since(began) < quietTime {
		if !ctl.Sleep(ctx, quietPoll) {
			return ctx.Err()
		}
		if err := checkQuiet(); err != nil {
			return err
		}
	}

	fmt.Fprintf(r.out, "The cluster is %s.\n", former.Summary())
	if r.progress.WasPlain {
		fmt.Fprintln(r.out, unprovenArchive)
	}
	newestEntry := time.UnixMilli(newestOf(r.states))
	if err := r.confirm(ctx, "Sales up to "+withAge(newestEntry, time.Now())); err != nil {
		return err
	}
	// If the operator has stopped a server only during the question, it has archived entries that the rebuild lacks.
	return checkQuiet()
}

// quietTimeOf returns how long the archive must stay unchanged before the former cluster counts as stopped. A cluster
// that still sells would add to its archive within that time.
func quietTimeOf(settings server.Settings) time.Duration {
	const margin = 20 * time.Second
	text, _ := readSetting(settings, "archive-interval") // no node runs with a wrong value
	interval, _ := time.ParseDuration(text)
	return max(interval, archive.DefaultInterval) + margin
}

// chooseCluster returns the cluster to restore, and the last index that its archive has of each partition.
func (r *restoring) chooseCluster(ctx context.Context) (archive.Cluster, []uint64, error) {
	id := r.clusterID
	if id == "" {
		_, found, err := archive.FindAll(ctx, string(r.restore))
		if err != nil {
			return archive.Cluster{}, nil, r.restore.failure(err)
		}

		named, err := r.namedCluster(ctx, r.out, found, "with --cluster ID")
		if err != nil {
			return archive.Cluster{}, nil, err
		}
		id = named.ID
	}

	_, c, err := archive.Find(ctx, r.restore.below(id))
	if err != nil {
		return c, nil, fmt.Errorf("%w\n`parterre backup list` shows the clusters at the address", err)
	}

	isReplaced, err := r.place.IsReplaced(ctx, r.key.Recipient(), id, "") // "" = the whole cluster
	if err != nil {
		return c, nil, r.restore.failure(err)
	}
	if isReplaced {
		return c, nil, node.FlagError("cluster",
			"a restore has replaced %s. To undo that restore, see \"If a former server comes "+
				"back\" on the manual's page \"Restore a cluster\"", id)
	}

	ends, err := r.place.Ends(ctx, c)
	if errors.Is(err, offsite.ErrIncomplete) {
		return c, nil, fmt.Errorf("%s: %w: `parterre backup list` shows what it has", id, err)
	}
	if err != nil {
		return c, nil, r.restore.failure(err)
	}

	r.progress.FormerCluster = id
	r.progress.FormerEnds = ends
	return c, ends, nil
}

// rebuild reads a cluster's archive, and keeps the state at its end in memory.
func (r *restoring) rebuild(ctx context.Context, id string) error {
	keys, err := r.keysOf(ctx, id)
	if err != nil {
		return err
	}
	r.progress.WasPlain = keys == nil

	r.remains, err = cluster.OpenArchive(ctx, r.restore.below(id), keys, newWarningLog(cli.Streams{Err: r.out}))
	if err != nil {
		return err
	}

	states, err := r.remains.Rebuild(cluster.RebuildOptions{OnProgress: progressPrinter(r.out)})
	if err != nil {
		return withRestoreAdvice(err, r.restore.below(id))
	}
	r.states = states
	return nil
}

// confirm says how recent the data is, and asks whether the former server is off for good, which no check can prove.
// sales begins the sentence about the data, such as "The cluster has all sales".
func (r *restoring) confirm(ctx context.Context, sales string) error {
	fmt.Fprintln(r.out, "This is no rehearsal: a former server stops for good once it reads the address, at a boot or\n"+
		"with its hourly copy. Until then it would sell the same seats.")

	copied := "settings"
	if r.content.HasShop {
		copied = "names" // of the customers, which only the shop's database has
	}
	fmt.Fprintf(r.out, "%s, %s up to %s.\n", sales, copied, withAge(r.name.At, time.Now()))
	fmt.Fprintln(r.out, "If that is older than you expect, answer no: a later backup address may have newer data.")

	answer := r.prompt().Ask(ctx, "Is the former server switched off for good? (yes/no) ")
	if isOff, _ := typed.YesOrNo(answer); !isOff {
		return errors.New("the answer was not yes. " + switchOff)
	}
	return nil
}

// withAge returns a time, and how long ago it was.
func withAge(at, now time.Time) string {
	const day = 24 * time.Hour
	passed := max(0, now.Sub(at))
	ago := passed.Round(time.Second).String()
	if passed >= 2*day {
		ago = fmt.Sprintf("%d days", passed/day)
	}
	return fmt.Sprintf("%s (%s ago)", at.Local().Format(shownTime), ago)
}
