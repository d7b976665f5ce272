package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestRunPrintsTheTextAroundAnErrorWithACode(t *testing.T) {
	root := &cobra.Command{Use: "parterre", RunE: func(*cobra.Command, []string) error {
		return fmt.Errorf("three of five orders were made: %w", Fail(ExitFailure, errors.New("no answer")))
	}}

	var errs strings.Builder
	code := Run(t.Context(), root, []string{}, Streams{Out: &errs, Err: &errs})
	if want := "parterre: three of five orders were made: no answer\n"; code != ExitFailure || errs.String() != want {
		t.Errorf("exit code %d and %q, want %d and %q", code, errs.String(), ExitFailure, want)
	}
}
