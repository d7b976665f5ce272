package client_test

import (
	"os/exec"
	"strings"
	"testing"
)

// `go mod tidy` in a user's program also records the modules that the tests of its imported packages need.
func TestUsersGetNoModulesOfTheNode(t *testing.T) {
	list := func(arguments ...string) []string {
		out, err := exec.Command("go", append([]string{"list", "-deps"}, arguments...)...).Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.Fields(string(out))
	}
	imported := list("-f", "{{if .Module}}{{.ImportPath}}{{end}}", ".")
	const foreignModule = "{{with .Module}}{{if not .Main}}{{.Path}}{{end}}{{end}}"
	for _, module := range list(append([]string{"-test", "-f", foreignModule}, imported...)...) {
		if module != "go.uber.org/goleak" {
			t.Fatalf("%s would be in each user's go.sum: move the test that needs it to package httpapi", module)
		}
	}
}
