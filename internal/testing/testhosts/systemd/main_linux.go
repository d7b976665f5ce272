package main

import (
	"errors"
	"fmt"
	"net/rpc"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/spf13/pflag"
)

const (
	socket = "/run/systemd/stand-in"
	logs   = "/var/log/units/"
)

func main() {
	programs := map[string]func([]string) error{"systemctl": systemctl, "journalctl": journalctl, "sudo": sudo}
	err := errors.New("this program is only for test hosts: see make hosts-by-hand")
	if program := programs[filepath.Base(os.Args[0])]; program != nil {
		err = program(os.Args[1:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func systemctl(args []string) error {
	if slices.Equal(args, []string{"boot"}) {
		return boot()
	}
	manager, err := rpc.Dial("unix", socket)
	if err != nil {
		return err
	}
	var answer Answer
	if err := manager.Call("Manager.Systemctl", args, &answer); err != nil {
		return err
	}
	fmt.Print(answer.Text)
	os.Exit(answer.ExitCode)
	return nil
}

func journalctl(args []string) error {
	flags := pflag.NewFlagSet("journalctl", pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	units := flags.StringArrayP("unit", "u", []string{"*"}, "")
	lines := flags.StringP("lines", "n", "+1", "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	words := []string{"tail", "-qn", *lines, os.DevNull}
	for _, pattern := range *units {
		files, _ := filepath.Glob(logs + fullName(pattern))
		words = append(words, files...)
	}
	return syscall.Exec("/usr/bin/tail", words, os.Environ())
}

// sudo runs root's command as a user. Unlike the real one, it keeps all variables.
func sudo(args []string) error {
	flags := pflag.NewFlagSet("sudo", pflag.ContinueOnError)
	flags.SetInterspersed(false)
	user := flags.StringP("user", "u", "root", "")
	flags.StringP("preserve-env", "E", "", "")
	flags.Lookup("preserve-env").NoOptDefVal = "all"
	if err := flags.Parse(args); err != nil {
		return err
	}
	return syscall.Exec("/usr/bin/setpriv", slices.Concat(asUser(*user), []string{"env"}, flags.Args()), os.Environ())
}

func asUser(name string) []string {
	return []string{"setpriv", "--reuid", name, "--regid", name, "--init-groups"}
}
