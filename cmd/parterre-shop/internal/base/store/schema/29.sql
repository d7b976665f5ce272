-- A waiting list that keeps places: package notify. Its line is the subscribers of the topic seats, by created.
alter table subscribers add column quantity bigint not null default 1;
alter table subscribers add column category text   not null default ''; -- empty = any
alter table subscribers add column offer    text   not null default ''; -- the purchase that keeps places for them
create index subscribers_line on subscribers (event, topic, created, subscriber);
create index subscribers_offer on subscribers (event) where offer != '';

alter table watched_events add column keeps       bigint not null default 0;  -- 1 = each change of a place needs a look
alter table watched_events add column sold_out_at bigint not null default 0;  -- 0 = places are free; -1 = the list has them
alter table watched_events add column kept        text   not null default ''; -- for which chart and date; empty = no list yet
