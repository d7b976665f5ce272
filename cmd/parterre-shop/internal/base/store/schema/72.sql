-- The barcodes that imported tickets had in another system: package barcodes.
create table brought_codes (
  hash     text  not null, -- keyed
  event    text  not null,
  order_id text  not null,
  ticket   text  not null,
  code     bytea not null, -- as the file had it; sealed
  primary key (hash, event)
);
create index brought_codes_ticket on brought_codes (event, order_id, ticket);

alter table shows add column till_paper text not null default ''; -- A4, or millimetres as 82x150; empty = inherited
