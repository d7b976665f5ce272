package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/bench/check"
	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/cmd/cli"
)

// checkConfig holds the flags of `parterre-bench check`.
type checkConfig struct {
	history string
	output  string
	input   check.Input
	options check.Options
	access  access
}

func newCheck(std cli.Streams) *cobra.Command {
	c := checkConfig{}
	cmd := &cobra.Command{
		Use:   "check --history FILE [--endpoints …]",
		Short: "Check a run against its clients' history and every node's state",
		Long: "Check a run by the history that its clients wrote (replay --history FILE): one order must explain all answers (linearizability,\n" +
			"by porcupine), retries, revisions, sessions and deadlines must fit, no seat may have had two owners,\n" +
			"and no free place may have been refused. With --endpoints, every node must have every acknowledged order,\n" +
			"and equal counts and state hashes. A rule whose input is missing is reported as not checked.\n" +
			"Nothing is changed. The API key is read from " + cli.KeyVariable + ".\n" +
			"Exit code 1: a promise was broken, the time was too short to decide, or the run could not be checked.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runCheck(cmd.Context(), &c, std) },
	}
	f := cmd.Flags()
	f.StringVar(&c.history, "history", "", "history file of the run")
	f.StringSliceVar(&c.input.Endpoints, "endpoints", nil, "HTTP addresses of all nodes of the cluster")
	c.access.flags(f)
	f.StringSliceVar(&c.input.Logs, "logs", nil, "the nodes' text logs, for checking elections")
	f.DurationVar(&c.options.ClockSlack, "clock-slack", 10*time.Millisecond,
		"largest difference between the clocks of the nodes and the load's machine")
	f.DurationVar(&c.options.PerEvent, "per-event", time.Minute,
		"time limit of the linearizability search for each event")
	f.StringVarP(&c.output, "output", "o", "table", "table or json")
	return cmd
}

func runCheck(ctx context.Context, c *checkConfig, std cli.Streams) (err error) {
	switch {
	case c.history == "":
		return errors.New("--history: name the file to check")
	case c.output != "table" && c.output != "json":
		return fmt.Errorf("--output: %q is neither table nor json", c.output)
	case c.options.ClockSlack <= 0 || c.options.PerEvent <= 0:
		return errors.New("--clock-slack, --per-event: want positive values")
	}
	if err := c.access.read(c.input.Endpoints); err != nil {
		return err
	}
	c.input.APIKey, c.input.TLS = c.access.apiKey, c.access.tls
	if c.input.History, err = history.Load(c.history); err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}
	result, err := check.Run(ctx, c.input, c.options)
	if err != nil {
		return cli.Fail(cli.ExitFailure, withKeyAdvice(err, "seller and operator"))
	}
	if c.output == "json" {
		encoder := json.NewEncoder(std.Out)
		encoder.SetIndent("", "  ")
		err = encoder.Encode(auditReport(c.history, result))
	} else {
		result.Print(std.Out)
	}
	return cli.Fail(cli.ExitFailure, errors.Join(err, result.Err()))
}

// measured are the options for benchmark runs, which should not wait long for the search.
var measured = check.Options{PerEvent: 10 * time.Second}

// checkQuietly checks a benchmark run. It prints one line if all is well, and otherwise the whole result.
func checkQuietly(ctx context.Context, run *history.Run, endpoints []string, std cli.Streams) error {
	if run == nil {
		return nil
	}
	result, err := check.Run(ctx, check.Input{History: run, Endpoints: endpoints}, measured)
	if err != nil {
		return err
	}
	if result.Err() != nil {
		result.Print(std.Err)
		return result.Violated()
	}
	fmt.Fprintf(std.Err, "audit: %d operations, %d orders on every node, %d refusals: every promise held\n",
		result.Operations, result.Orders, result.Rule(rules.FreeSeats).Checked)
	return nil
}
