package diskfault

import "github.com/parterre/parterre/raftlog/disk"

// Wrap returns the faults, which implement disk.Wrap.
//
// Deprecated: use the Faults themselves.
func (f *Faults) Wrap() disk.Wrap { return f }
