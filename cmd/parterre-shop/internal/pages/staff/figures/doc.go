// Package figures has the staff's first page, an event's overview with its state, and the reports. Sales figures come
// from the books, which the change feed fills, and free places from the cluster.
package figures
