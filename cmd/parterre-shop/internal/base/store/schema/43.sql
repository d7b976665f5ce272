-- The house's own words for the mail about a new date or a cancellation, as JSON.
alter table shows add column reason text not null default '';

-- Until when customers can return this event's tickets, whatever the shop's own deadline is; 0 = as for all events.
alter table shows add column returns_until bigint not null default 0;
