// Command unfold finds statements that are folded into the head of an if or a switch, where readers miss them, or take
// them for conditional. With -w it gives each a line of its own.
//
//	unfold [-w] FILE…
//
// A head may declare variables. It may also assign an error or a last result, such as ok, if its condition tests that.
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	write := flag.Bool("w", false, "rewrite the files")
	flag.Parse()
	handle := check
	if *write {
		handle = rewrite
	}
	status := 0
	for _, name := range flag.Args() {
		source, err := os.ReadFile(name)
		if err == nil {
			err = handle(name, source)
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			status = 1
		}
	}
	os.Exit(status)
}
