// Package retire deletes events from the cluster some days after their end, so that they leave the nodes' memory. Their
// orders stay readable from the shop's tables.
//
// An event passes these steps: it is judged, its sale is closed, its chart is stored, and the cluster deletes it. The
// package keeps no progress: each run judges anew, and each step can be repeated. So a run may be killed anywhere, and
// several may run at once.
//
// The cluster refuses to delete an event for 24 hours after a change of its orders. That covers a change which comes
// between the judgement and the deletion.
package retire
