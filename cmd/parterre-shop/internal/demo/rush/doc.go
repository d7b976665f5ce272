// Package rush measures what purchases cost a shop, its database and its nodes, and reports it. The command
// `parterre-shop rush` starts these programs, and package replay has the buyers.
//
//	Meter.Read ── Reading (before, after) ── Report.SetCost ── Report.Print, or JSON
//
// A [History] fills the database before a run. A [Room] has the programs' memory while visitors wait.
// [Rounds] compare the reports of two builds.
//
// Processor time is user and system time from /proc, so it needs Linux. It includes what the programs do while idle.
// A figure that cannot be measured is missing from the report. It is never zero.
package rush
