// Package events has the staff's pages that make and change events: dates, times, prices, kept places, the hall, the
// waiting room and cancelling. It also serves the seat map and the hall editor. Package planner has the rules.
package events
