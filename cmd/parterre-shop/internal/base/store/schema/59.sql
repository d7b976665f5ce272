-- The entries of a drawn ballot wait as subscribers of the topic ballot: package notify.
create index subscribers_wish on subscribers (event, category, quantity, rank) where topic = 'ballot';
create index subscribers_entry on subscribers (entry) where entry != '';

alter table watched_events add column ballot  bigint not null default 0; -- 1 = a ballot keeps all places; 2 = it has made its first offers
alter table watched_events add column reached bigint not null default 0; -- the highest rank that has had an offer

alter table ballots add column lined      bigint not null default 0; -- the ranks up to this one are in line
alter table ballots add column ranks_told bigint not null default 0; -- the numbers up to this one were mailed their ranks

alter table entries add column paid     text   not null default ''; -- the one purchase that may be sold to it
alter table entries add column refusals bigint not null default 0; -- how many offers ended with a refused payment
