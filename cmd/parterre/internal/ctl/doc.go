// Package ctl has the operator's commands that ask a running cluster, such as status, key, event and order. A few
// commands beside them work on local files: they make and check charts, verify the lottery (draw) of a waiting room, or
// read a node's changes.
//
// A command that asks nodes embeds AskConfig (ask.go), and so takes these steps:
//
//	choose   the owner's socket of a node on this machine, which needs no key; or else the nodes of --endpoints
//	sign     with the key of --key-file or PARTERRE_KEY; at --endpoints also as the user of `parterre login`
//	ask      through package httpapi/client, within --timeout
//	print    a table, or JSON with --output json
//	exit     with 1 if a node refused or a local file failed, and with 3 if no node answered
//
// # Files
//
// A command's files begin with its name, and commands.go lists all commands. There are two exceptions: `hold` is in
// order.go, and `logout` in login.go. The other files serve several commands:
//
//	ask*.go          the steps above
//	session.go       the tokens that `parterre login` stores
//	names.go         lists of seats, sections and categories, whose names may have commas
//	placefilter.go   the flags that select places by their properties
//	spreadsheet.go   CSV that opens with a double click
//
// This package imports package node for a node's settings and paths. Package setup imports both.
package ctl
