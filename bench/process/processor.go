package process

import (
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/procfs"
)

// ProcessorTime returns a process's user and system time. It works on Linux only.
func ProcessorTime(pid int) (time.Duration, error) {
	used, _, err := Usage(pid)
	return used, err
}

// Usage returns a process's user and system time, and its resident bytes. It works on Linux only.
func Usage(pid int) (used time.Duration, resident int64, err error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return 0, 0, err
	}
	stat, err := p.Stat()
	if err != nil {
		return 0, 0, err
	}
	return time.Duration(stat.CPUTime() * float64(time.Second)), int64(stat.ResidentMemory()), nil
}

// tick is the unit of the times in /proc.
const tick = 10 * time.Millisecond

// ServerTimes returns the user and system time of each process together with its children, running or ended.
// PostgreSQL, for example, has a child for each connection. It works on Linux only.
func ServerTimes(pids ...int) ([]time.Duration, error) {
	all, err := procfs.AllProcs()
	if err != nil {
		return nil, err
	}
	times, found := make([]time.Duration, len(pids)), 0
	for _, p := range all {
		stat, err := p.Stat()
		if err != nil {
			continue // it has just ended
		}
		at := slices.Index(pids, stat.PID)
		if at >= 0 {
			found++
		} else {
			at = slices.Index(pids, stat.PPID)
			if at < 0 {
				continue
			}
		}
		times[at] += (time.Duration(stat.UTime+stat.STime) + time.Duration(stat.CUTime+stat.CSTime)) * tick
	}
	if found < len(pids) {
		return nil, fmt.Errorf("one of the processes %v has %w", pids, ErrEnded)
	}
	return times, nil
}

// PIDs returns the ids of the processes.
func PIDs(processes ...*Process) (pids []int) {
	for _, p := range processes {
		pids = append(pids, p.PID())
	}
	return pids
}
