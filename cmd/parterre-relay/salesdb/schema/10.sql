-- When the latest event of this name was created; null = unknown. Earlier orders belong to a deleted namesake.
alter table events add column created_at timestamptz;
update events set created_at = (select max(at) from changes c where c.event = events.event and type = 'event.created')
  where state != 'deleted';

-- The earliest deletion of this name whose event still has rows in changes.
alter table events add column prune_until timestamptz;
update events set prune_until = (select at from changes c where c.event = events.event order by revision desc limit 1)
  where state = 'deleted';
create index events_to_prune on events (prune_until) where prune_until is not null;

create index events_uncounted on events (event) where counted = 0;
