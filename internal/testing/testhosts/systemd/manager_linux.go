package main

import (
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/spf13/pflag"
)

// Manager owns a host's units.
type Manager struct {
	mu    sync.Mutex
	units map[string]*unit
}

// Answer is the result of systemctl.
type Answer struct {
	Text     string
	ExitCode int
}

// request is a call of systemctl.
type request struct {
	verb                    string
	isNow, isQuiet, isValue bool
	properties              []string
}

// boot starts the enabled units, and then serves systemctl.
func boot() error {
	m := &Manager{units: map[string]*unit{}}
	listener, err := net.Listen("unix", socket)
	if err := errors.Join(err, rpc.Register(m)); err != nil {
		return err
	}
	enabled, _ := filepath.Glob(ownUnits + "*.target.wants/*")
	for _, link := range enabled {
		if err := m.start(filepath.Base(link)); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
	fmt.Println("booted")
	rpc.Accept(listener)
	return nil
}

func fullName(name string) string {
	if filepath.Ext(name) == "" {
		return name + ".service"
	}
	return name
}

func (m *Manager) find(name string) (*unit, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if u := m.units[name]; u != nil {
		return u, nil
	}
	s, err := readUnit(name)
	if err != nil {
		return nil, err
	}
	u := &unit{name: name, startOther: m.start}
	u.settings.Store(&s)
	u.status.Store(&status{state: "inactive"})
	m.units[name] = u
	return u, nil
}

func (m *Manager) readUnitsAgain() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name, u := range m.units {
		if s, err := readUnit(name); err == nil {
			u.settings.Store(&s)
		}
	}
}

// start starts a unit after the services that it wants.
func (m *Manager) start(name string) error {
	u, err := m.find(name)
	if err != nil {
		return err
	}
	for _, wanted := range u.settings.Load().words("Wants") {
		if strings.HasSuffix(wanted, ".service") {
			_ = m.start(wanted) // a wanted service may fail
		}
	}
	return u.start()
}

// Systemctl carries out a command for each unit that it names.
func (m *Manager) Systemctl(args []string, answer *Answer) error {
	var r request
	flags := pflag.NewFlagSet("systemctl", pflag.ContinueOnError)
	flags.BoolVar(&r.isNow, "now", false, "")
	flags.BoolVar(&r.isValue, "value", false, "")
	flags.BoolVarP(&r.isQuiet, "quiet", "q", false, "")
	flags.StringSliceVarP(&r.properties, "property", "p", nil, "")
	flags.StringSliceVarP(&r.properties, "value-of", "P", nil, "")
	flags.Bool("no-pager", false, "")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("the stand-in for systemd: %w", err)
	}
	r.verb = flags.Arg(0)
	r.isValue = r.isValue || flags.Changed("value-of")
	if r.verb == "daemon-reload" {
		m.readUnitsAgain()
		return nil
	}
	if flags.NArg() < 2 {
		return errors.New("the stand-in for systemd needs a command and a unit")
	}
	for _, name := range flags.Args()[1:] {
		u, err := m.find(fullName(name))
		if err != nil {
			return err
		}
		if err := m.carryOut(r, u, answer); err != nil {
			return err
		}
	}
	if r.isQuiet {
		answer.Text = ""
	}
	return nil
}

func (m *Manager) carryOut(r request, u *unit, answer *Answer) error {
	switch r.verb {
	case "start":
		return m.start(u.name)
	case "stop":
		u.stop()
	case "restart", "try-restart":
		if r.verb == "restart" || u.isRunning() {
			u.stop()
			return m.start(u.name)
		}
	case "reload":
		return u.reload()
	case "reset-failed":
		if !u.isRunning() {
			u.status.Store(&status{state: "inactive"})
		}
	case "enable":
		m.readUnitsAgain()
		err := errors.Join(os.MkdirAll(filepath.Dir(u.link()), 0o755), os.Symlink(packagedUnits+u.name, u.link()))
		if !exists(u.link()) {
			return err
		}
		if r.isNow {
			return m.start(u.name)
		}
	case "disable":
		if r.isNow {
			u.stop()
		}
		return os.RemoveAll(u.link())
	default:
		return answer.describe(r, u.properties())
	}
	return nil
}

// describe answers the commands that change nothing.
func (a *Answer) describe(r request, properties map[string]string) error {
	expect := func(name, want string, otherwise int) {
		a.Text += properties[name] + "\n"
		if properties[name] != want {
			a.ExitCode = otherwise
		}
	}
	switch r.verb {
	case "is-active", "status":
		expect("ActiveState", "active", 3)
	case "is-failed":
		expect("ActiveState", "failed", 1)
	case "is-enabled":
		expect("UnitFileState", "enabled", 1)
	case "show":
		for _, name := range r.properties {
			value, ok := properties[name]
			if !ok {
				return fmt.Errorf("the stand-in for systemd has no property %s", name)
			}
			if !r.isValue {
				a.Text += name + "="
			}
			a.Text += value + "\n"
		}
	default:
		return fmt.Errorf("the stand-in for systemd has no command %s", r.verb)
	}
	return nil
}
