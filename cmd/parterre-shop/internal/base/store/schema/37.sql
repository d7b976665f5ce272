-- The core gives no new codes to the tickets of a cancelled event: package sale.
alter table purchases add column old_codes text not null default ''; -- the events whose tickets await new codes
create index purchases_old_codes on purchases (old_codes) where old_codes != '';
