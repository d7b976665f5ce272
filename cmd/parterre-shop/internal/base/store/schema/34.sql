-- A corrected mail address ends what the old address got: package sale.
alter table purchases add column edition  text not null default ''; -- part of its links' signatures; empty = the first
alter table purchases add column reissued text not null default ''; -- the orders that its tickets moved to, as JSON
