// Package telemetry shows operators what a shop does: as metrics, log lines, spans and the answers to probes.
//
// A shop's [Watch] travels in the context of its requests and loops. Without one, the functions here do nothing. Each
// request and each step of a task is a job, which may learn its purchase while it runs ([Purchase]). From then on its
// calls carry the purchase's id as X-Request-Id, and its spans belong to the purchase's trace. That trace's id is a
// hash of the purchase's id. So all shops find it again, also after a crash, and nothing is stored.
//
// Labels come from fixed lists: patterns of routes, statuses and steps. No label, span or step's log line has a path or
// an error's text, which may hold secret links and personal data.
package telemetry
