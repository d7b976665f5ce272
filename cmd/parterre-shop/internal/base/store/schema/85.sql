-- A new name of the same venue, which is no news for ticket holders; empty = staff have announced none.
alter table watched_events add column renamed_hall text not null default '';
