-- What an organiser says of events beside the cluster: package setting. scope is an event, a group, or empty for all events.
-- A value that an event lacks is taken from its group, and then from all.
alter table ticket_layouts rename to shows;
alter table shows add column zone    text   not null default '';  -- Europe/London; empty = the shop's
alter table shows add column minutes bigint not null default 0;   -- from the beginning to the end; 0 = not known
alter table shows add column percent bigint not null default 100; -- of the visitors for whom an event's sale is open
insert into shows (scope, percent) select event, percent from silent_launches where true
  on conflict (scope) do update set percent = excluded.percent;
drop table silent_launches;

-- Queries that were written for the earlier tables go on working.
create view ticket_layouts as select scope, colour, picture, terms, sponsor from shows;
create view silent_launches as select scope as event, percent from shows where percent != 100;

-- name_words has the first letters of each spelling of a word from now on. Only a shop has the key to rewrite its rows.
alter table people add column indexed bigint not null default 0;  -- 0 = name_words has whole words of this name
create index people_not_indexed on people (purchase) where indexed = 0;

-- A mail says what has happened since the one before.
alter table purchases add column told text not null default '';   -- the tickets that the buyer knows of, as JSON
alter table mails add column news text not null default '';       -- what has happened, as JSON
alter table mails add column waits_for text not null default '';  -- the purchase whose tickets are being exchanged
create index mails_waiting on mails (waits_for) where waits_for != '';
