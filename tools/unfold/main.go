// Command unfold finds code that is folded so that readers miss a step.
//
//	unfold [-w] FILE…
//
// It has three rules:
//
//   - A statement is not folded into the head of an if or a switch. A head may declare variables. It may also assign an
//     error or a last result, such as ok, if its condition tests that. With -w, each other statement gets its own line.
//   - A call's error is checked before its results are used. They may be returned or passed on together with it. If
//     they count even beside an error, a comment above the call says why, after the words "Partial result:".
//   - Outside tests, an error is checked alone: no branch that uses it has the condition "err != nil || …".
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
