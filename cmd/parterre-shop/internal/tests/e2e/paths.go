package e2e

import (
	"os"
	"path/filepath"
	"strings"
)

// InRepository returns the path of a file, given from the repository's root.
func InRepository(file string) string {
	dir, _ := os.Getwd() // without it, opening the file fails
	root := dir[:max(0, strings.LastIndex(dir, filepath.Join("cmd", "parterre-shop")))]
	return filepath.Join(root, file)
}
