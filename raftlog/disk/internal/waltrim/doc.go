// Package waltrim makes DeleteRange of raft-wal v0.4.0 safe. That version can lose a log in two ways:
//
//   - Deleting the newest entries seals their segment without an index, so it cannot be read after a restart
//     (hashicorp/raft-wal#31). [WithIndex] writes the index, in raft-wal's own format.
//   - An append that fills a segment leaves the start of the next one to a goroutine. If a deletion replaces the segment
//     first, the goroutine seals the new, empty one. [Log] waits for the goroutine.
//
// Both are harmless with a later raft-wal. tools/old-tree adds this package to older releases, so it may import only
// internal/nofile of the project.
package waltrim
