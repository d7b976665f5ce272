// Package redirect keeps a request that carries a secret from following a redirect to another server.
//
// Go's HTTP client removes Authorization only if the host name changes. It sends that header to any port and scheme of
// the same host, and sends all other headers, and after 307 and 308 the body, to any host. So every client that sends a
// key, a token or a buyer's data is made by [Within], or follows no redirect at all.
package redirect
