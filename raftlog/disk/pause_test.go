package disk_test

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog/disk"
	"github.com/parterre/parterre/raftlog/disk/diskfault"
)

// The whole process of the test is stopped in the middle of a write, for longer than a write may take.
func TestAPausedProcessBlamesNoDisk(t *testing.T) {
	faults := &diskfault.Faults{}
	stores := open(t, disk.Options{Dir: t.TempDir(), Kind: disk.KindBolt, Wrap: faults, StallLimit: starvedStall})
	release := faults.Stall(diskfault.Append)
	defer release()
	stored := make(chan error, 1)
	go func() { stored <- stores.Log.StoreLog(&raft.Log{Index: 1, Term: 1}) }()
	poll.For(t, "the write to reach the disk", func() bool { return faults.Reached(diskfault.Append) != 0 })
	pause := fmt.Sprintf("kill -STOP %[1]d; sleep 2.5; kill -CONT %[1]d", os.Getpid())
	if err := exec.Command("sh", "-c", pause).Run(); err != nil {
		t.Fatal(err)
	}
	time.Sleep(starvedStall / 20) // the watchdog polls first
	release()
	if err := <-stored; err != nil {
		t.Fatal(err)
	}
}
