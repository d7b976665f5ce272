-- An event's length now goes by the local clock: package setting.
-- 1 = minutes is still the time that passes, which differs if clocks change during the event.
alter table shows add column is_elapsed bigint not null default 0;
update shows set is_elapsed = 1 where minutes > 0;
create index shows_elapsed on shows (is_elapsed) where is_elapsed = 1;
