// Package notifications has the pages on which people subscribe and unsubscribe: waiting lists, notices on a device,
// and the newsletter. The form of a waiting list stands on its event's page. Package notices has the rules.
package notifications
