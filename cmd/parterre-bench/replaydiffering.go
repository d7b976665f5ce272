package main

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/bench/trace"
)

// differingLimit is the value of --max-differing. The zero value allows any number.
type differingLimit struct {
	given      bool
	maxAnswers int64
}

// Set reads the flag.
func (l *differingLimit) Set(text string) error {
	maxAnswers, err := strconv.ParseInt(text, 10, 64)
	if err != nil || maxAnswers < 0 {
		return errors.New("want a number of answers, 0 or more")
	}
	l.given = true
	l.maxAnswers = maxAnswers
	return nil
}

// String returns the limit, or "" without one.
func (l *differingLimit) String() string {
	if !l.given {
		return ""
	}
	return strconv.FormatInt(l.maxAnswers, 10)
}

// Type names the value in the help.
func (*differingLimit) Type() string { return "int" }

// judge returns an error if too many answers differ, or if none could be compared. It adds that as a failure.
func (l *differingLimit) judge(p *report.Replay) error {
	var err error
	switch {
	case !l.given:
	case p.Differing == nil:
		err = errors.New("--max-differing: no replayed action has a recorded status; replay a recording, or leave it out")
	case p.Differing.Total > l.maxAnswers:
		err = fmt.Errorf("--max-differing allows %d differing answers, and the replay has %d",
			l.maxAnswers, p.Differing.Total)
	}
	if err != nil {
		p.Failures = append(p.Failures, "The run FAILED: "+err.Error()+".")
	}
	return err
}

// traceWarnings returns a sentence for each way in which a trace is known to be incomplete.
func traceWarnings(metadata *trace.Reader) (list []string) {
	if omissions := metadata.LeftOut(); omissions != 0 {
		list = append(list, "The recording left out: "+omissions.String()+". So this replay is not the same sale.")
	}
	switch trailer := metadata.Trailer(); {
	case trailer == nil:
		list = append(list, "The trace was cut off: its end is missing.")
	case trailer.Dropped > 0:
		list = append(list, "The recorder could not keep up, and dropped "+report.Grouped(trailer.Dropped)+" of the actions.")
	}
	return list
}
