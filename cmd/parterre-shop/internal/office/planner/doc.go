// Package planner plans what takes place where: it changes an event's hall during the sale, keeps places in allotments,
// and copies an event to more dates. A [Planner] does all that in one user's name, so the cluster checks the rights.
//
// It owns the table hall_changes. A [Change] is stored before any date is paused, and each step may be repeated: after
// a crash anybody can finish it. Its JSON is a stored format, and so is the log of allotments among a show's settings.
// A copy that is asked for again makes no date twice.
package planner
