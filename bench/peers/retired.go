package peers

import (
	"context"
	"syscall"
	"time"

	"github.com/parterre/parterre/bench/process"
)

// Deprecated: use process.ErrEnded.
var ErrEnded = process.ErrEnded

// Deprecated: use process.ErrNotReady.
var ErrNotReady = process.ErrNotReady

// Deprecated: use process.Account.
type Account = process.Account

// Folder calls MakeDir.
//
// Deprecated: use MakeDir.
func Folder(dir, name string, account *Account) (string, error) { return MakeDir(dir, name, account) }

// Deprecated: use Measured.
type Driven = Measured

// OrdersPerSecond returns the throughput in orders.
//
// Deprecated: divide Orders by Elapsed.
func (m *Measured) OrdersPerSecond() float64 { return float64(m.Orders) / m.Elapsed.Seconds() }

// TicketsPerSecond returns the throughput in tickets.
//
// Deprecated: divide Tickets by Elapsed.
func (m *Measured) TicketsPerSecond() float64 { return float64(m.Tickets) / m.Elapsed.Seconds() }

// Road is how orders reach a system.
//
// Deprecated: use Mode.Transport.
type Road string

// Deprecated: use the constants of the same names in package report.
const (
	Single    Road = "one request a step"
	Pipelined Road = "pipelined"
	Batch     Road = "batch"
	Stream    Road = "stream"
)

// FreeAddr calls process.FreeAddress.
//
// Deprecated: use process.FreeAddress.
func FreeAddr() (string, error) { return process.FreeAddress() }

// Command is a process.Command, and the way to stop it.
//
// Deprecated: use process.Command.
type Command struct {
	Name, Path  string
	Args        []string
	Dir         string
	Account     *process.Account
	StopSignal  syscall.Signal
	StopTimeout time.Duration // the process is killed after this time
	DeathSignal syscall.Signal
	Log         func(process, line string)
}

func (c Command) successor() process.Command {
	return process.Command{
		Name: c.Name, Path: c.Path, Args: c.Args, Dir: c.Dir, Account: c.Account, DeathSignal: c.DeathSignal, Log: c.Log,
	}
}

// Process is a program that Launch started.
//
// Deprecated: use process.Process.
type Process struct {
	command Command
	process *process.Process
}

// Launch starts a program. The caller must stop it.
//
// Deprecated: use process.Launch.
func Launch(c Command) (*Process, error) {
	p, err := process.Launch(c.successor())
	if err != nil {
		return nil, err
	}
	return &Process{c, p}, nil
}

// Exited returns a channel that is closed when the process has ended.
func (p *Process) Exited() <-chan struct{} { return p.process.Exited() }

// Stop sends the command's StopSignal and waits. If the process has to be killed, that is an error.
func (p *Process) Stop() error {
	ctx, cancel := context.WithTimeout(context.Background(), p.command.StopTimeout)
	defer cancel()
	return p.process.Stop(ctx, p.command.StopSignal)
}

// Execute calls process.Execute.
//
// Deprecated: use process.Execute.
func Execute(ctx context.Context, c Command) error { return process.Execute(ctx, c.successor()) }

// Await calls process.Await.
//
// Deprecated: use process.Await.
func Await(ctx context.Context, timeout time.Duration, ready func(context.Context) error, processes ...*Process) error {
	var started []*process.Process
	for _, p := range processes {
		started = append(started, p.process)
	}
	return process.Await(ctx, timeout, ready, started...)
}
