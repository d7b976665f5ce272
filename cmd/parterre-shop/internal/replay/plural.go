package replay

import "fmt"

// Plural writes a number and the words that follow it, in the singular if the number is 1.
func Plural[N int | int64](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
