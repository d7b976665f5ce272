// Package osuser lets a process of root act as the user of a service. A change of user applies to all goroutines.
package osuser
