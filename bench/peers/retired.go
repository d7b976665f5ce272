package peers

import "github.com/parterre/parterre/bench/process"

// Deprecated: use process.ErrEnded.
var ErrEnded = process.ErrEnded

// Deprecated: use process.ErrNotReady.
var ErrNotReady = process.ErrNotReady

// Deprecated: use process.Account.
type Account = process.Account

// Folder calls MakeDir.
//
// Deprecated: use MakeDir.
func Folder(dir, name string, account *Account) (string, error) { return MakeDir(dir, name, account) }
