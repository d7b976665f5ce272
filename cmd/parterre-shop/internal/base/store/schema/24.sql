-- Shows: package setting. A scope can be a show as well ("/cats"). A value that an event lacks is taken from its show, then
-- from its group, and then from all. Empty texts and 0 mean that a scope does not say it.
alter table shows add column date_of    text   not null default ''; -- of an event: the show that it is a date of
alter table shows add column kind       text   not null default ''; -- of an event: event, extra, donation, gift_card
alter table shows add column texts      text   not null default ''; -- JSON: {"de": {"title", "line", "text", …}, …}
alter table shows add column place      text   not null default ''; -- JSON: {"name", "street", "postcode", "town", "country"}
alter table shows add column age        bigint not null default 0;  -- from which people may come in
alter table shows add column questions  text   not null default ''; -- JSON: what buyers are asked
alter table shows add column allotments text   not null default ''; -- JSON: what the page Allotments was told, for the next date
alter table shows add column keep       bigint not null default 0;  -- minutes for which the waiting list keeps places

create table pictures (
  picture text   not null primary key,     -- a hash, so that browsers may keep it for ever
  scope   text   not null,
  place   bigint not null,                 -- in the order of the scope's pictures
  width   bigint not null,                 -- of the largest size, in pixels
  height  bigint not null,
  small   bytea  not null,                 -- JPEG, at most 400 pixels a side
  medium  bytea  not null,                 -- 800
  jpeg    bytea  not null                  -- 1,600
);
create index pictures_of_scope on pictures (scope, place);
