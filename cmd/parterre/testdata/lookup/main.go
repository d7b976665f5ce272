// Lookup makes the linker keep all methods, which TestTheLinkerDropsUnusedMethods must notice.
package main

import (
	"os"
	"reflect"
)

func main() {
	reflect.ValueOf(os.Stdout).MethodByName(os.Args[1]).Call(nil)
}
