package node

import "github.com/parterre/parterre/raftlog/archive"

// unclearArchive returns a warning if the archive's address may mean another store than the one to which it leads. It
// is no error, since release 1.0.0 started with such an address.
func (c *Config) unclearArchive() []string {
	if _, err := archive.Open(c.Archive); err != nil { // the node has no archive, or Validate reports the error
		return nil
	}
	if err := archive.CheckAddress(c.Archive); err != nil {
		const lost = "the node sells, but cannot see whether a restore has replaced it, and archives nothing: "
		return []string{lost + err.Error()}
	}
	return nil
}
