// Command parterre-shop is a shop in front of a cluster: buyers choose seats, pay and have their tickets. It keeps
// names, addresses and payments in a database of its own, which the cluster never sees.
package main

import "github.com/parterre/parterre/cmd/parterre-shop/internal/commands"

func main() { commands.Main() }
