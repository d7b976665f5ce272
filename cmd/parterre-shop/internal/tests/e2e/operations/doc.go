// Package operations tests monitoring, the data of older releases, outages, kills and drills.
package operations
