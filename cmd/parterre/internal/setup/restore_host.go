package setup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/osuser"
	"github.com/parterre/parterre/raftlog"
)

// This file has the main steps of `parterre setup --restore`, which turns an empty host into the replacement of a lost
// server. Settings and shop come from the hourly copy (r.content), and the sales from the archive. If the cluster has
// survived, the operator passes a token that invites this host into it. The host then joins the cluster, and takes only
// the shop from the copy. "Former" means the lost server or cluster. r.node has this host's settings, and r.restore is
// the backup address.

// restoring is one run of `parterre setup --restore`. It checks, then unpacks, and then starts the services. A repeated
// run begins anew until all is unpacked, and never replaces any data after that.
type restoring struct {
	*settingUp
	progress restoreProgress
	hasBegun bool // an earlier run has changed this host

	openedCopy
	remains *cluster.Remains   // the former cluster's archive
	states  []*cluster.Rebuilt // each partition's state, rebuilt from it
}

// restoreProgress is the content of the file server.UnfinishedRestore.
type restoreProgress struct {
	Joins         bool   `json:"joins"` // the command had a token
	Copy          string `json:"copy"`  // the name of the hourly copy that is restored
	FormerCluster string `json:"former_cluster"`
	WasPlain      bool   `json:"was_plain"` // the former cluster's archive is not encrypted
	IsUnpacked    bool   `json:"is_unpacked"`
	IsReplacing   bool   `json:"is_replacing"` // this restore may have marked the former cluster as replaced
	IsRecovered   bool   `json:"is_recovered"` // the shop may be selling
	// FormerEnds has the last restored index of each partition, until the former cluster is marked as replaced.
	FormerEnds []uint64 `json:"former_ends"`
}

// runRestore does `setup --restore`, or continues it where an earlier run has stopped.
func (s *settingUp) runRestore(ctx context.Context) error {
	r := &restoring{settingUp: s}
	if err := r.readProgress(); err != nil {
		return server.Unchanged(err)
	}

	if !r.progress.IsUnpacked {
		if err := r.checkAndUnpack(ctx); err != nil {
			return err
		}
	}

	err := r.start(ctx)
	if err == nil || errors.Is(err, errOvertaken) || errors.Is(err, server.ErrReplaced) { // a repeat would not help
		return err
	}
	return server.Unfinished(err)
}

// readProgress reads how far an earlier run has come, and checks that this run repeats its command.
func (r *restoring) readProgress() error {
	text, err := os.ReadFile(server.UnfinishedRestore)
	if errors.Is(err, fs.ErrNotExist) {
		r.progress.Joins = r.token != nil
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", server.UnfinishedRestore, err)
	}
	if err := json.Unmarshal(text, &r.progress); err != nil {
		return fmt.Errorf("%s: %w", server.UnfinishedRestore, err)
	}

	r.hasBegun = true
	if !r.progress.Joins && cluster.HasData(r.node.Data()) { // the node's data is unpacked last
		r.progress.IsUnpacked = true
	}

	// Until all is unpacked, a run begins anew, and so may choose another copy, address or cluster.
	otherCopy := r.copyName != "" && r.copyName != r.progress.Copy
	otherAddress := !r.progress.Joins && r.node["archive"] != string(r.restore)
	otherCluster := r.clusterID != "" && r.clusterID != r.progress.FormerCluster
	differs := otherCopy || otherAddress || otherCluster
	otherUseOfToken := r.progress.Joins != (r.token != nil)
	if otherUseOfToken || (r.progress.IsUnpacked && differs) {
		return errors.New("a restore with other arguments is unfinished on this host: repeat that command, or take " +
			"a fresh host")
	}
	return nil
}

func (r *restoring) saveProgress() error {
	text, err := json.Marshal(r.progress)
	if err != nil {
		return err
	}
	return server.Write(server.UnfinishedRestore, string(text)+"\n", osuser.User{}, 0o644)
}

// checkAndUnpack makes all checks, and then writes the files of node and shop.
func (r *restoring) checkAndUnpack(ctx context.Context) error {
	defer func() {
		cluster.CloseRebuilt(r.states)
		r.states = nil
		debug.FreeOSMemory() // the node will soon need the same amount of memory for the same state
	}()

	unpack, err := r.planRestore(ctx)
	if err != nil {
		return server.Unchanged(err)
	}
	return r.unpackWithProgress(ctx, unpack, r.saveProgress)
}

// unpackWithProgress calls unpack, and stores the progress with save before and after it.
func (r *restoring) unpackWithProgress(ctx context.Context, unpack setupWork, save func() error) error {
	// The progress is stored before the first change, so that the next run knows the files on this host as its own.
	if err := save(); err != nil {
		return server.Unfinished(err)
	}
	if err := unpack(ctx); err != nil {
		return server.Unfinished(err)
	}

	r.progress.IsUnpacked = true
	if err := save(); err != nil {
		return server.Unfinished(err)
	}
	return nil
}

// inTurn does pieces of work until one fails.
func inTurn(ctx context.Context, all ...setupWork) error {
	for _, work := range all {
		if err := work(ctx); err != nil {
			return err
		}
	}
	return nil
}

// unpackServer writes the settings, the shop and, last of all, the node's data.
func (r *restoring) unpackServer(ctx context.Context) error {
	// No service may start with half of its files, not even after a boot.
	if err := server.Systemctl(ctx, "disable", "--now", server.NodeUnit, server.ShopUnit); err != nil {
		return err
	}

	if err := inTurn(ctx, r.unpackSettings, r.unpackShop); err != nil {
		return err
	}

	keys, err := node.LoadEncryptionKeys(r.node["encryption-key-file"])
	if err != nil {
		return err
	}
	if err := r.checkDataDirectory(r.node); err != nil {
		return err
	}
	if err := server.MakeDirectory(server.NodeData, server.NodeUser); err != nil {
		return err
	}

	// Only a node that `parterre setup` has made can move to this host's address. Any other node keeps the address that
	// it has in the former cluster's list of members.
	self := raftlog.Member{Node: r.name.Node, Peer: cmp.Or(r.node["advertise"], r.node["peer"])}
	for _, m := range r.remains.Members() {
		if m.Node == self.Node && !r.isFromSetup() {
			self = m
		}
	}

	// Found writes the data directory of a new cluster, whose only member is this node. Pause takes all events off sale.
	successor := cluster.Successor{Dir: r.node.Data(), Self: self, Keys: keys, Pause: true}
	_, err = r.remains.Found(successor, r.states)
	return err
}

// unpackSettings writes the copy's settings and keys, and adapts them to this host and to the address of --restore.
func (r *restoring) unpackSettings(ctx context.Context) error {
	dir := filepath.Dir(server.NodeSettings)
	if err := r.content.WriteSettings(dir, isWorkFile); err != nil { // isWorkFile recognises temporary files
		return err
	}

	// A key file below dir has come with the settings. A file from elsewhere moves into dir.
	changes := r.movedSettings()
	for setting, name := range copiedKeyFiles {
		if file := r.former().node[setting]; file == "" || strings.HasPrefix(file, dir+"/") {
			continue
		}
		changes[setting] = filepath.Join(dir, name)
		if err := r.writeForNode(changes[setting], string(r.content.Content(name))); err != nil {
			return err
		}
	}

	setErr := r.set(changes)
	keyErr := writeRecoveryKey(r.key)
	if err := cmp.Or(setErr, keyErr); err != nil {
		return err
	}

	// The new cluster begins an archive in a folder of its own, so it can encrypt even if the former did not.
	const encrypts = true
	return r.useArchive(ctx, r.restore, encrypts)
}

// former returns a setup that has the copy's settings, and this host's address.
func (r *restoring) former() *settingUp {
	return &settingUp{node: r.content.Settings, address: r.address}
}

// movedSettings returns the changes that move the copy's node to this host's address. Only a node that
// `parterre setup` has made can move: a single server needs no change, and other nodes have certificates of their own.
func (r *restoring) movedSettings() server.Settings {
	former := r.former()
	if !former.isFromSetup() {
		return server.Settings{}
	}

	changes := former.ownSettings(r.name.Node)
	changes["trusted-proxies"] = r.movedProxies(former.node)
	// An admin listener on the former host's own address moves too. Any other, such as one on 127.0.0.1, stays.
	if host, port, _ := net.SplitHostPort(former.node["admin"]); host == peerHost(former.node) {
		changes["admin"] = net.JoinHostPort(r.address.String(), port)
	}
	return changes
}

// movedProxies returns a node's trusted proxies, with this host in place of the former host.
func (r *restoring) movedProxies(settings server.Settings) string {
	proxies := cli.List(settings["trusted-proxies"])
	if i := slices.Index(proxies, peerHost(r.former().node)); i >= 0 {
		proxies[i] = r.address.String()
	}
	return strings.Join(proxies, ",")
}

func peerHost(settings server.Settings) string {
	host, _, _ := net.SplitHostPort(settings["peer"])
	return host
}

// start starts node and shop, and the backups.
func (r *restoring) start(ctx context.Context) (err error) {
	if r.api, err = r.node.Connect(); err != nil { // the data directory may have changed
		return err
	}
	defer r.api.Close()

	// beginSuccession and succeedFormer record at the backup address that this cluster replaces the former one.
	// succeedFormer gives the restore up if a former server has run meanwhile, so the shop starts only after it.
	if err := inTurn(ctx, r.beginSuccession, r.startNode, r.succeedFormer, r.startShop); err != nil {
		return err
	}
	if address := backupAddress(r.node["archive"]); address.isSet() {
		if err := r.beginSending(ctx, address); err != nil {
			return err
		}
	}

	if err := r.report(ctx); err != nil {
		return err
	}
	return os.Remove(server.UnfinishedRestore)
}

// report tells the operator what is left to do.
func (r *restoring) report(ctx context.Context) error {
	hasShop := server.Exists(server.ShopSettings)
	if hasShop {
		if err := r.reportShop(); err != nil {
			return err
		}
	}

	if r.progress.Joins {
		return nil
	}
	if !hasShop {
		fmt.Fprintln(r.out, "Restored the cluster. The events that were on sale are paused.\n"+
			"Settle the payments that came after the last sale above.\n"+
			"Then run this for each of those events: parterre event state on_sale EVENT")
	}

	if r.progress.WasPlain {
		fmt.Fprintf(r.out, "The former archive in the folder %s is not encrypted: %s.\n", r.progress.FormerCluster,
			retirePlainArchive)
	}
	fmt.Fprintln(r.out, "If you have a relay, run `parterre-relay rejoin` before you start it.")

	if !r.isFromSetup() {
		if r.node["cluster"] != "" || r.node["join"] != "" {
			fmt.Fprintln(r.out, `This node is alone. Add the others as on the manual's page "Add, remove and replace nodes".`)
			if file := r.node[node.ArchiveKeySetting]; file != "" {
				fmt.Fprintf(r.out, "Each of them needs the file %s, and the setting %s.\n", file, node.ArchiveKeySetting)
			}
		}
		return nil
	}

	r.printAddress()
	if err := r.invite(ctx); err != nil {
		return err
	}
	if !hasShop {
		return nil
	}
	fmt.Fprintln(r.out, "Then run `sudo parterre setup` here again: it gives the shop all three addresses.")
	return nil
}
