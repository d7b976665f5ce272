// Package customers keeps the box office's records of customers. It owns the tables customers and customer_words.
//
// Only staff and imports write a record, so an online buyer cannot change one. A purchase keeps its own copy of name
// and email, and may name a record. A record's orders are those that name it, and those that have its email.
//
// All fields are sealed. A search finds candidates by keyed hashes (words.go), unseals a limited number of them, and
// compares those. Package personaldata erases records, and lets them expire.
//
// Two rows of a file are one customer if they have the same number, or the same name with the same email or telephone
// (match.go). In doubt they are two: records are never merged.
package customers
