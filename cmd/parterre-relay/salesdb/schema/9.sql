-- An endpoint has a row in webhook_positions only while it is behind, so finished events cost the webhooks nothing.
alter table events add column webhooks_revision bigint not null default -1; -- of endpoints without a webhook position
create index events_with_news on events (event) where changes_revision > webhooks_revision;

-- An endpoint that gets many messages at once answers them in any order.
alter table webhook_positions add column unsent text not null default '{}';       -- pending revisions up to revision
alter table webhook_positions add column may_overtake integer not null default 0; -- 1 = only those wait for retry_at

-- An older sender that still runs would send each event without a position from its beginning. This fails its poll.
alter table webhook_positions rename column next_attempt to retry_at;
