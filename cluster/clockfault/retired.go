package clockfault

import "github.com/parterre/parterre/raftlog/faultfile"

// Deprecated: use faultfile.ErrDocument.
var ErrDocument = faultfile.ErrDocument
