package disk_test

import (
	"syscall"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/raftlog/disk"
)

// Of 60 appends, the first and a long one never go to the device. The kernel refuses the device's sixth write.
func TestAnAppendThatTheKernelDoesNotQueueGoesThroughThePageCache(t *testing.T) {
	for errno, direct := range map[syscall.Errno]float64{syscall.EAGAIN: 57, syscall.EPERM: 5} {
		t.Run(errno.Error(), func(t *testing.T) {
			writes, refusal := 0, disk.WriteRefused(errno)
			strictDevice(t, func() error {
				writes++
				if writes == 6 {
					return refusal
				}
				return nil
			})
			registry := prometheus.NewRegistry()
			o := disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL, Registerer: registry}
			s := open(t, o)
			h := fill(t, s, history{first: 1})
			closeStores(t, s)
			if got := appends(t, registry); got["direct"] != direct || got["cached"] != 60-direct {
				t.Errorf("appends: %v", got)
			}
			wantEither(t, open(t, o).Log, h, h)
		})
	}
}
