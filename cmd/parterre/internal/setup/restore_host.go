package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/osuser"
)

// This file has the main steps of `parterre setup --restore`, which turns an empty host into the replacement of a lost
// server. Settings and shop come from the hourly copy, and the sales from the archive. If the cluster has survived, the
// operator passes a token that invites this host into it. The host then joins the cluster, and takes only the shop from
// the copy. "Former" means the lost server or cluster.

// restoreRun is one run of `parterre setup --restore`. It checks, then unpacks, and then starts the services. A
// repeated run begins anew until all is unpacked, and never replaces any data after that.
type restoreRun struct {
	*setupRun
	progress   restoreProgress
	isRepeated bool // an earlier run of this restore has changed the host

	copy    openedCopy         // the hourly copy that is restored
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
	// FormerEnds has the last restored index of each partition, until the former cluster has stopped.
	FormerEnds []uint64 `json:"former_ends"`
	// Restored has the last entry of each partition that the new cluster has got from the former one.
	Restored []node.LogEnd `json:"restored,omitempty"`
	// Confirmed has the ids of the clusters whose end the operator has agreed to.
	Confirmed []string `json:"confirmed,omitempty"`
	// Paused has the events that the restore took off sale. It is nil if the run that paused them did not store them.
	Paused []string `json:"paused"`
}

// runRestore does `setup --restore`, or continues it where an earlier run has stopped.
func (s *setupRun) runRestore(ctx context.Context) error {
	r := &restoreRun{setupRun: s}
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
func (r *restoreRun) readProgress() error {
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

	r.isRepeated = true
	if !r.progress.Joins && cluster.HasData(r.settings.Data()) { // the node's data is unpacked last
		r.progress.IsUnpacked = true
	}
	return r.checkSameCommand()
}

// checkSameCommand returns an error if this run's arguments contradict those of the unfinished restore.
func (r *restoreRun) checkSameCommand() error {
	// Until all is unpacked, a run begins anew, and so may choose another copy, address or cluster.
	otherCopy := r.copyName != "" && r.copyName != r.progress.Copy
	otherAddress := !r.progress.Joins && r.archiveAddress() != r.restoreFrom
	otherCluster := r.clusterID != "" && r.clusterID != r.progress.FormerCluster
	hasUnpackedOtherData := r.progress.IsUnpacked && (otherCopy || otherAddress || otherCluster)

	hasToken := r.token != nil
	if hasToken != r.progress.Joins || hasUnpackedOtherData {
		return errors.New("a restore with other arguments is unfinished on this host: repeat that command, or take " +
			"a fresh host")
	}
	return nil
}

func (r *restoreRun) saveProgress() error {
	text, err := json.Marshal(r.progress)
	if err != nil {
		return err
	}
	return server.Write(server.UnfinishedRestore, string(text)+"\n", osuser.User{}, 0o644)
}

// checkAndUnpack makes all checks, and then writes the files of node and shop.
func (r *restoreRun) checkAndUnpack(ctx context.Context) error {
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
func (r *restoreRun) unpackWithProgress(ctx context.Context, unpack setupWork, save func() error) error {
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

// start starts node and shop, and the backups.
func (r *restoreRun) start(ctx context.Context) (err error) {
	if r.api, err = r.settings.Connect(); err != nil { // the data directory may have changed
		return err
	}
	defer r.api.Close()

	// markFormerReplaced gives the restore up if a former server has run meanwhile, so the shop starts only after it.
	if err := runSteps(ctx, r.beginSuccession, r.startNode, r.markFormerReplaced, r.startShop); err != nil {
		return err
	}
	if address := r.archiveAddress(); address.isSet() {
		if err := r.beginSending(ctx, address); err != nil {
			return err
		}
	}

	if err := r.printNextSteps(ctx); err != nil {
		return err
	}
	return os.Remove(server.UnfinishedRestore)
}

// printNextSteps tells the operator what is left to do.
func (r *restoreRun) printNextSteps(ctx context.Context) error {
	hasShop := server.Exists(server.ShopSettings)
	if hasShop {
		if err := r.printShopNextSteps(); err != nil {
			return err
		}
	}

	if r.progress.Joins {
		return nil
	}
	r.printStepsBeforeSale(hasShop)

	if r.progress.WasPlain {
		fmt.Fprintf(r.out, "The former archive in the folder %s is not encrypted: %s.\n", r.progress.FormerCluster,
			plainArchiveAdvice)
	}

	if !r.isFromSetup() {
		r.printHowToAddNodesByHand()
		return nil
	}

	r.printAddress()
	if err := r.printTokenIfNeeded(ctx); err != nil {
		return err
	}
	if hasShop {
		fmt.Fprintln(r.out, "Then run `sudo parterre setup` here again: it gives the shop all three addresses.")
	}
	return nil
}

// printStepsBeforeSale says what the restored cluster lacks, and then how it sells again.
func (r *restoreRun) printStepsBeforeSale(hasShop bool) {
	if !hasShop {
		fmt.Fprintln(r.out, "Restored the cluster.")
		r.printLostOrders()
	}
	fmt.Fprintln(r.out, lostRevocationsAdvice)
	fmt.Fprintln(r.out, lostChangesAdvice)
	r.printPausedEvents(hasShop)
}

// printLostOrders says from when on the restored cluster lacks orders.
func (r *restoreRun) printLostOrders() {
	var newestMillis int64
	for _, end := range r.progress.Restored {
		newestMillis = max(newestMillis, end.Millis)
	}
	end := "the archive's end" // an older version has not stored that time in its progress
	if newestMillis > 0 {
		end = time.UnixMilli(newestMillis).Local().Format(shownTime)
	}

	// A buyer pays before the order is confirmed, and one partition's archive may end before another's.
	fmt.Fprintf(r.out, "Any orders after %s are lost, and their places are free again.\n"+
		"Settle the payments that have no order: begin some minutes before that time.\n", end)
}

// printPausedEvents names the events that the restore has paused. Nothing else tells them from the events that were
// paused before the loss.
func (r *restoreRun) printPausedEvents(hasShop bool) {
	isKnown := r.progress.Paused != nil
	if isKnown && len(r.progress.Paused) == 0 {
		fmt.Fprintln(r.out, "No event was on sale.")
		return
	}

	if hasShop {
		fmt.Fprintln(r.out, `The events that were on sale are paused: settle the open items, then press "Go on selling".`)
	} else {
		fmt.Fprintln(r.out, "The events that were on sale are paused.")
	}

	names := strings.Join(r.progress.Paused, " ")
	switch {
	case !isKnown:
		fmt.Fprintln(r.out, "The names of those events were lost when an earlier run was interrupted.\n"+
			"`sudo parterre event list --state paused` shows them, with the events that were paused before the loss.")
	case hasShop:
		fmt.Fprintln(r.out, "The restore has paused:", names)
	default:
		fmt.Fprintln(r.out, "After the steps above, put them on sale again:\n  sudo parterre event state on_sale", names)
	}
}

func (r *restoreRun) printHowToAddNodesByHand() {
	wasSingleServer := r.settings["cluster"] == "" && r.settings["join"] == ""
	if wasSingleServer {
		return
	}

	fmt.Fprintln(r.out, `This node is alone. Add the others as on the manual's page "Add, remove and replace nodes".`)
	if file := r.settings[node.ArchiveKeySetting]; file != "" {
		fmt.Fprintf(r.out, "Each of them needs the file %s, and the setting %s.\n", file, node.ArchiveKeySetting)
	}
}
