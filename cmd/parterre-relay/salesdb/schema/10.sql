-- When the latest event of this name was created; null = only changes may have that. Earlier orders belong to a namesake.
alter table events add column created_at timestamptz;

-- A shop's recovery used to reset the revisions of a lost event, whose changes then stood in a namesake's way.
update events set (revision, changes_revision) =
  (select max(c.revision), max(c.revision) from changes c where c.event = events.event)
  where state = 'deleted' and revision = -1 and exists (select 1 from changes c where c.event = events.event);

-- The earliest deletion of this name whose event still has rows in changes.
alter table events add column prune_until timestamptz;
update events set prune_until = (select at from changes c where c.event = events.event order by revision desc limit 1)
  where state = 'deleted';
create index events_to_prune on events (prune_until) where prune_until is not null;

create index events_uncounted on events (event) where counted = 0;

-- The revisions that a restored cluster has given to other changes. Their webhooks get other ids.
create table rewinds (
  event          text not null,
  number         integer not null, -- counts the event's rewinds from 1
  first_revision bigint not null,
  last_revision  bigint not null,
  primary key (event, number)
);
alter table webhook_positions add column rewind integer not null default 0; -- the last rewind that has written the row
