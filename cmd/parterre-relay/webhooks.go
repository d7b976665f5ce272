package main

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/webhook"
)

// webhookConnections bounds the connections to the database, however many requests are under way.
const webhookConnections = 16

func newWebhooks(c *config) *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "webhooks",
		Short: "Send changes to URLs, signed as Standard Webhooks",
		Long: "Send changes to your endpoints (URLs), signed in the format of Standard Webhooks. The changes come\n" +
			"from the database that `parterre-relay postgres` fills.\n\n" +
			"Each change is sent at least once, and the changes of one event are sent in sequence. If an endpoint\n" +
			"has the setting concurrency, it gets many messages at once. The messages about one hold or order\n" +
			"still stay in sequence.\n\n" +
			"A failed message is retried for days. If an endpoint answers with status 410, or fails for longer than\n" +
			"the setting give_up_after, the relay switches the endpoint off until you resume it.",
		Example: "  parterre-relay webhooks --config webhooks.yaml --database postgres://relay@db.example/sales",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			settings, err := webhook.ReadConfig(file)
			if err != nil {
				return fmt.Errorf("--config: %w", err)
			}
			return c.serve(cmd.Context(), func(ctx context.Context, db *sql.DB) error {
				db.SetMaxOpenConns(webhookConnections)
				db.SetMaxIdleConns(webhookConnections)
				webhook.NewSender(settings, db, c.log, c.registry).Run(ctx)
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&file, "config", "webhooks.yaml",
		"YAML file that lists the endpoints (the receivers of the webhooks)")
	c.registerMetrics(cmd)
	cmd.AddCommand(newResume(c), newRemove(c))
	return cmd
}

func newResume(c *config) *cobra.Command {
	var since, event string
	cmd := &cobra.Command{
		Use:   "resume ENDPOINT",
		Short: "Switch an endpoint on again, or send it earlier changes again",
		Example: "  parterre-relay webhooks resume shop\n" +
			"  parterre-relay webhooks resume shop --since 2026-12-20T18:00:00Z --event opening",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var from time.Time
			if since != "" {
				at, err := cli.Time(since)
				if err != nil {
					return fmt.Errorf("--since: %w", err)
				}
				from = at.Time
			}
			db, err := c.open()
			if err != nil {
				return err
			}
			defer func() { _ = db.Close() }()
			return cli.Fail(cli.ExitFailure, webhook.Resume(cmd.Context(), db, args[0], event, from))
		},
	}
	cmd.Flags().StringVar(&since, "since", "",
		"send all changes since this time again (default: go on where it stopped)")
	cmd.Flags().StringVar(&event, "event", "", "send only this event's changes again (default: all events)")
	return cmd
}

func newRemove(c *config) *cobra.Command {
	return &cobra.Command{
		Use:   "remove ENDPOINT",
		Short: "Forget an endpoint and the messages that wait for it",
		Long: "Forget an endpoint and the messages that wait for it. First take it out of the file and restart the senders:\n" +
			"a sender that still has it sends it all changes since that sender's start.",
		Example: "  parterre-relay webhooks remove old-shop",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			db, err := c.open()
			if err != nil {
				return err
			}
			defer func() { _ = db.Close() }()
			return cli.Fail(cli.ExitFailure, webhook.Remove(cmd.Context(), db, args[0]))
		},
	}
}
