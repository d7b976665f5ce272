// Package queryplans has only tests. They ask the database for the plan of every statement of the shop, and fail if a
// statement reads a whole table or a range of it that the list of allowed scans does not name.
//
// The statements come from the source code, so no other test has to run them. The text of each call of database/sql is
// followed back through variables, parameters, results and fields, in all its variants. A loop runs at most once.
// A text that cannot be followed fails the test. The allowed scans name tables and parts of statements, never files.
//
// To mend a scan, add an index in a new migration, or state the condition of a partial index in the query. SQLite has
// no statistics: where it joins in a bad order, "cross join" makes it keep the order of the text.
//
// The tables are small, so a plan shows that an index can be used, not that PostgreSQL prefers it with real statistics.
// A search by equal keys counts as cheap, even if the key is an event with many tickets.
// The tests do one thing at a time, so they are kept from the race detector, which only slows them down.
package queryplans
