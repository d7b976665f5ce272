package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/replay"
	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/served"
	"github.com/parterre/parterre/cmd/parterre-bench/internal/plain"
	"github.com/parterre/parterre/httpapi/client"
)

// comparison plays one plain trace on several systems in turn.
type comparison struct {
	*replayRun
	plain    *plain.Trace
	report   *report.Run
	results  []*replay.Result // one for each of the report's replays
	verdicts []error          // why systems did not pass
}

// compare plays the trace on each target. A target that fails does not stop the others.
func (r *replayRun) compare(ctx context.Context, targets []replayTarget) error {
	c := &comparison{replayRun: r}
	if err := c.prepare(ctx, targets); err != nil {
		return err
	}
	if err := r.announce(); err != nil {
		return err
	}
	var failures []error
	for i, t := range targets {
		fmt.Fprintf(r.std.Err, "target %d of %d: %s\n", i+1, len(targets), t.name)
		if err := c.startAndPlay(ctx, t); err != nil {
			failures = append(failures, fmt.Errorf("%s was not measured: %w", t.name, err))
		}
		if ctx.Err() != nil {
			break
		}
	}
	return errors.Join(c.show(failures), errors.Join(failures...), errors.Join(c.verdicts...))
}

// prepare does everything that can fail before the first system starts.
func (c *comparison) prepare(ctx context.Context, targets []replayTarget) (err error) {
	for _, t := range targets {
		if missing := c.findPrograms(ctx, t); missing != nil {
			err = errors.Join(err, fmt.Errorf("--target %s: %w", t.name, missing))
		}
	}
	if err = errors.Join(err, c.open()); err != nil {
		return err
	}
	if c.plain, err = plain.New(c.metadata.Charts(), c.metadata.Events()); err != nil {
		return fmt.Errorf("%s: %w", c.trace, err)
	}
	if c.event != "" {
		c.plain.Rename(c.event)
	}
	if c.access.tls, err = cli.Trusted(c.access.ca); err != nil {
		return err
	}
	if len(c.endpoints) > 0 {
		c.access.apiKey = os.Getenv(cli.KeyVariable)
	}
	if c.report, err = c.begin(); err != nil {
		return err
	}
	return c.describe(&c.report.Commands[0], targets)
}

// describe adds Parterre's nodes and this machine to a command, if it starts systems here.
func (c *comparison) describe(command *report.Command, targets []replayTarget) (err error) {
	startsOurs := slices.Contains(targets, ourTarget) && len(c.endpoints) == 0
	switch s := &command.Settings; {
	case startsOurs:
		s.Nodes = 3
		s.Processes = "one system at a time on this machine, beside the load"
		s.LogStore = c.logStore
	case len(c.endpoints) == 0:
		s.Processes = ""
	}

	startsAny := startsOurs || slices.ContainsFunc(targets, replayTarget.isDatabase)
	if startsAny && (c.reportDir != "" || c.output == "json") {
		if command.Machine, err = report.ThisMachine(os.TempDir()); err != nil {
			return err
		}
		command.Machine.LoadOnly = len(c.endpoints) > 0
	}
	return nil
}

// playOn plays the trace on a running system, and adds its measurement. Parterre has endpoints in place of a URL.
func (c *comparison) playOn(ctx context.Context, s served.System, endpoints []string) (err error) {
	setup := replay.Scene{Header: c.metadata.Header(), Charts: c.plain.Charts, Events: c.plain.Events, Speed: c.speed}
	var base *url.URL
	if len(endpoints) > 0 {
		setup.Client, err = client.New(client.Options{Endpoints: endpoints, Key: c.access.apiKey, TLS: c.access.tls})
		if err != nil {
			return fmt.Errorf("--endpoints: %w", err)
		}
		defer setup.Client.Close()
		if err := c.refuseExistingEvents(ctx, setup.Client); err != nil {
			return err
		}
	} else if base, err = url.Parse(s.URL); err != nil {
		return err
	}
	sale, err := replay.SetupTarget(ctx, setup, base, c.access.tls)
	if errors.Is(err, replay.ErrNotFresh) {
		return fmt.Errorf("%w with --event", err)
	}
	if err != nil {
		return err
	}
	processorSeconds := meterProcessors(s.PIDs)
	result, source, err := c.playPlain(ctx, sale, endpoints)
	if err != nil {
		return err
	}
	if result.Pressure.Requests == 0 {
		return errNothingSent
	}
	measurement := result.Replay(s.System.Name, report.Trace{
		File: filepath.Base(c.trace), Digest: c.digest, Seed: c.metadata.Header().Seed, Places: sale.Places(),
		Actions: source.Read(), Plain: true,
	})
	measurement.System, measurement.ProcessorSeconds = &s.System, processorSeconds()
	measurement.Notes = append(measurement.Notes, source.Note())
	if err := errors.Join(judgeSales(ctx, sale, &measurement), c.judge(&measurement, result)); err != nil {
		c.verdicts = append(c.verdicts, fmt.Errorf("%s: %w", measurement.Name, err))
	}
	c.report.Replays = append(c.report.Replays, measurement)
	c.results = append(c.results, result)
	return nil
}

// refuseExistingEvents returns an error if the cluster has one of the events, which would keep its own chart and rules.
func (c *comparison) refuseExistingEvents(ctx context.Context, api *client.Client) error {
	for _, e := range c.plain.Events {
		_, err := api.Event(ctx, e.Name, client.Strong())
		if err == nil {
			return fmt.Errorf("the event %s exists already; name another with --event", e.Name)
		}
		if client.CodeOf(err) != client.CodeUnknownEvent {
			return fmt.Errorf("event %s: %w", e.Name, err)
		}
	}
	return nil
}

func (c *comparison) playPlain(
	ctx context.Context, sale *replay.Stage, endpoints []string,
) (*replay.Result, *plain.Source, error) {
	f, err := os.Open(c.trace)
	if err != nil {
		return nil, nil, err
	}
	defer f.Close()
	reader, err := trace.NewReader(bufio.NewReaderSize(f, 256<<10))
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.trace, err)
	}
	source := c.plain.Source(reader, c.limit, c.until)
	result, err := replay.Play(ctx, replay.Options{
		Stage: sale, Source: source, Retry: c.metadata.Header().Retry, Endpoints: endpoints, Speed: c.speed,
		Connections: c.connections, Progress: progressOn(c.std.Err), APIKey: c.access.apiKey, TLS: c.access.tls,
	})
	return result, source, err
}

// judgeSales puts a system's final sales into its measurement, and returns an error unless they agree with its answers.
func judgeSales(ctx context.Context, sale *replay.Stage, measurement *report.Replay) error {
	measurement.Audit = &report.Audit{Name: measurement.Name, Rules: []report.Rule{}}
	verdict, err := sale.Judge(ctx)
	if err != nil {
		measurement.Audit.Failure = err.Error()
		return err
	}
	measurement.Sales, measurement.Audit.Rules = &verdict.Sales, verdict.Rules
	var lines []string
	if s := verdict.Sales; s.Doubled+s.Lost > 0 {
		lines = append(lines, fmt.Sprintf("%d doubled, %d lost", s.Doubled, s.Lost))
	}
	for _, rule := range verdict.Rules {
		lines = append(lines, rule.Details...)
	}
	if len(lines) == 0 {
		return nil
	}
	return errors.New(strings.Join(lines, "\n  "))
}

// show prints the systems side by side, and writes the report. Both name the targets that were not measured.
func (c *comparison) show(failures []error) (err error) {
	if len(c.report.Replays) == 0 {
		return nil
	}
	c.report.Commands[0].Seconds = time.Since(c.start).Seconds()
	for i := range c.report.Replays {
		for _, failure := range failures {
			c.report.Replays[i].Failures = append(c.report.Replays[i].Failures, failure.Error())
		}
	}
	if c.output == "json" {
		err = errors.Join(report.WriteWarnings(c.std.Err, c.report), report.Encode(c.std.Out, c.report))
	} else {
		err = report.WriteReplays(c.std.Out, c.report)
	}
	if c.output == "long" {
		for i, result := range c.results {
			fmt.Fprintf(c.std.Out, "\n%s\n", c.report.Replays[i].Name)
			result.Print(c.std.Out)
		}
	}
	if c.reportDir != "" {
		err = errors.Join(err, report.Write(c.reportDir, c.report))
	}
	return err
}
