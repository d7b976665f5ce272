// Package offsite keeps copies of servers beside the cluster's archive: their settings and, with a shop, its key file
// and database. A copy and the archive together restore a server.
//
// # Objects
//
//	server/installation             a hash of the recovery key's public half: whose backups these are
//	server/replaced-<cluster id>    a recovery or restore has replaced that cluster; with -<node>, only that host
//	server/unfinished-<cluster id>  a restore has made that cluster, and has not replaced the former one yet
//	server/<node>/<time>.age        a tar, encrypted with age for the recovery key
//
//	tar   about.json first; settings/…, encryption.key, archive.key and shop.keys; shop.backup last
//
// # Guarantees
//
//   - Sending needs only the key's public half. That half is not stored at the address, so the store's owner can
//     neither read, make nor rename a copy, nor mark a server as replaced.
//   - Old copies are deleted only after a new copy was read back. Objects with other names are never deleted.
//   - The database is streamed. All other files of a copy are held in memory, up to MaxFilesBytes.
package offsite
