// Package node is the server process: it reads the settings, starts a cluster.Node, puts the HTTP API in front of it,
// and drains both at the end. It owns the commands serve, config and moved, and decides nothing about seats.
//
// The life of a node (serve.go, running.go):
//
//	resolve    flags, then variables, then the file, then defaults (config_read.go)
//	validate   all wrong settings at once, each by its flag's name (config_check.go)
//	listen     the three ports are bound first, so that a port in use is reported at once
//	front      the HTTP and admin ports answer "alive, but not ready" (front.go)
//	start      cluster.Start founds, joins or opens the cluster; it may wait for other nodes
//	serve      package httpapi gets the requests; the reloader follows certificates and SIGHUP (reload.go)
//	drain      at SIGTERM: fail /readyz, hand over the leaderships, finish the requests, close
//
// A node whose disk fails stops without a drain, since it must not acknowledge anything more.
//
// # Files
//
//	settings       config*.go; reach.go warns if others may not reach the node
//	ports          listeners.go binds them, and front.go serves them; admin.go also opens the owner's socket;
//	               files.go divides the limit of open files
//	TLS            certificates*.go; authority*.go signs the node's certificates with the cluster's own authority
//	new hosts      enrolment.go gives settings and keys to a host with a token
//	the fence      replaced.go stops a node whose cluster is replaced; unfenced.go keeps a new cluster waiting for that
//	encryption     encryption_keys.go, archive_key.go
//	diagnostics    logger.go, accesslog.go, metrics.go, raftmetrics*.go, raftsink.go, record.go, redact.go;
//	               facts.go gathers what `parterre status` shows
//	the process    signals.go, sysexits.go, monitor_*.go; faults.go is for the chaos tests
//
// The packages ctl and setup import this one, so that they read settings and keys as a node does.
package node
