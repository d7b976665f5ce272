// Package layers has only tests. They read the shop's source, and hold each package to the rules of its wing. They also
// check the staff's templates against the types of their data, and the fields that each route takes against the forms
// of all templates.
package layers
