// Package team has the page People, on which admins invite, edit and remove the staff, and the page on which each
// person keeps passkeys. It also shows the security log. Packages staffaccounts and securitylog have the rules.
package team
