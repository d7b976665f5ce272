package main

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/cmd/cli"
)

func newDiff(std cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "Say how the results of two replays differ",
		Long: "Say in plain words how the results of two replays differ. OLD and NEW are directories from\n" +
			"replay --report, or files from replay -o json.\n" +
			"Exit code 1: the runs are not comparable, or a file could not be read.",
		Args: cobra.ExactArgs(2),
		RunE: func(_ *cobra.Command, files []string) error {
			for i, name := range files {
				if info, err := os.Stat(name); err == nil && info.IsDir() {
					files[i] = filepath.Join(name, report.RunFile)
				}
			}
			runs, err := readRuns(files)
			if err != nil {
				return err
			}
			return cli.Fail(cli.ExitFailure, report.WriteDiff(std.Out, runs[0], runs[1]))
		},
	}
}
