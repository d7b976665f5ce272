// Package team has the page People, on which admins invite, edit and remove the staff, and the page on which each
// person keeps passkeys. Package people has the rules.
package team
