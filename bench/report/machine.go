package report

import (
	"bufio"
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"
)

// How an fsync is measured: over blocks that were written before, as a log that reuses its file does.
const (
	fsyncBytes  = 16 << 10
	fsyncRounds = 200
	fsyncLimit  = 2 * time.Second // a slow disk gets fewer rounds
)

// LoadMachine describes this machine as one that sends load to nodes elsewhere. Call it when nothing else runs. Fields
// that the system does not report stay empty.
func LoadMachine() Machine {
	m := Machine{
		CPU: procField("/proc/cpuinfo", "model name"), Cores: runtime.NumCPU(), OS: runtime.GOOS + "/" + runtime.GOARCH,
		Go: runtime.Version(), Kernel: firstLine("/proc/sys/kernel/osrelease"), LoadOnly: true,
	}
	memory := strings.TrimSuffix(procField("/proc/meminfo", "MemTotal"), " kB")
	if kib, err := strconv.ParseInt(memory, 10, 64); err == nil {
		m.MemoryBytes = kib << 10
	}
	m.Busy = busyShare()
	return m
}

// ThisMachine describes this machine as the one with nodes and load, and measures an fsync in dir, which should be on
// the nodes' disk. Call it when nothing else runs.
func ThisMachine(dir string) (Machine, error) {
	m := LoadMachine()
	m.LoadOnly, m.Disk = false, fileSystem(dir)
	times, err := fsyncs(dir)
	if err != nil {
		return m, err
	}
	m.FsyncBytes = fsyncBytes
	m.FsyncMicros = float64(times[(len(times)-1)/2]) / float64(time.Microsecond)
	m.FsyncP99 = float64(times[(len(times)-1)*99/100]) / float64(time.Microsecond)
	return m, nil
}

// busyShare returns the share of the processors that is in use during a quarter of a second, or 0 if it is unknown.
func busyShare() float64 {
	read := func() (idle, all float64) {
		system, err := procfs.NewDefaultFS()
		if err != nil {
			return 0, 0
		}
		stat, _ := system.Stat() // all zeros after an error
		c := stat.CPUTotal
		return c.Idle + c.Iowait, c.Idle + c.Iowait + c.User + c.Nice + c.System + c.IRQ + c.SoftIRQ + c.Steal
	}
	idleBefore, allBefore := read()
	time.Sleep(250 * time.Millisecond)
	idle, all := read()
	if all <= allBefore {
		return 0
	}
	return max(0, 1-(idle-idleBefore)/(all-allBefore))
}

// fsyncs returns the sorted times of a write and its fdatasync.
func fsyncs(dir string) (times []time.Duration, err error) {
	f, err := os.CreateTemp(dir, ".fsync-*")
	if err != nil {
		return nil, err
	}
	defer func() {
		_ = f.Close()
		err = cmp.Or(err, os.Remove(f.Name()))
	}()
	block := make([]byte, fsyncBytes)
	for i := range fsyncRounds + 1 {
		block[0] = byte(i)
		start := time.Now()
		if _, err := f.WriteAt(block, 0); err != nil {
			return nil, err
		}
		if err := datasync(f); err != nil {
			return nil, err
		}
		if i > 0 { // the first one allocates
			times = append(times, time.Since(start))
		}
		if sum(times) > fsyncLimit {
			break
		}
	}
	slices.Sort(times)
	return times, nil
}

func sum(times []time.Duration) (s time.Duration) {
	for _, t := range times {
		s += t
	}
	return s
}

// procField returns the first value for name in a "name : value" file of Linux.
func procField(path, name string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if key, value, ok := strings.Cut(lines.Text(), ":"); ok && strings.TrimSpace(key) == name {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

func firstLine(path string) string {
	b, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	line, _, _ := strings.Cut(string(b), "\n")
	return strings.TrimSpace(line)
}

// fileSystem returns the type of dir's file system, found by the longest matching mount point.
func fileSystem(dir string) string {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return ""
	}
	mounts, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		return ""
	}
	kind, longest := "", -1
	for line := range strings.Lines(string(mounts)) {
		f := strings.Fields(line)
		if len(f) < 3 || len(f[1]) < longest {
			continue
		}
		if f[1] == "/" || abs == f[1] || strings.HasPrefix(abs, f[1]+"/") {
			kind, longest = f[2], len(f[1])
		}
	}
	return kind
}
