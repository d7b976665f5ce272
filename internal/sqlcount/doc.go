// Package sqlcount counts what this process asks of its databases, for metrics.
//
// The drivers count, so no statement is missed. Statements that only begin or end a transaction or a savepoint are
// left out, and a transaction counts even if it shares its commit with others. So the same work has the same counts on
// SQLite and on PostgreSQL.
package sqlcount
