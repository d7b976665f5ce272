package diskfault

import (
	"github.com/parterre/parterre/raftlog/disk"
	"github.com/parterre/parterre/raftlog/faultfile"
)

// Wrap returns the faults, which implement disk.Wrap.
//
// Deprecated: use the Faults themselves.
func (f *Faults) Wrap() disk.Wrap { return f }

// Deprecated: use faultfile.ErrDocument.
var ErrDocument = faultfile.ErrDocument
