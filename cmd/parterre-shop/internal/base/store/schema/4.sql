-- What an organiser says of events beside what the cluster knows. scope is an event, or a group ("tour" of
-- "tour:zurich"), or empty for all events. What an event does not say, its group does, and then all.

-- How tickets look on paper.
create table ticket_layouts (
  scope   text not null primary key,
  colour  text not null default '',        -- as #14532d
  picture bytea,                           -- JPEG
  terms   text not null default '',        -- of the house
  sponsor text not null default ''
);

-- The VAT that prices contain, in hundredths of a percent. Without a category it is that of all others, and of fees.
create table vat_rates (
  scope    text   not null,
  category text   not null,
  rate     bigint not null,
  primary key (scope, category)
);
