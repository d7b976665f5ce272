-- Which details an import has added to the buyer of an earlier import's order. Each flag is 1 until it is taken back.
create table move_additions (
  added_by   text   not null references move_imports (name) on delete cascade,
  purchase   text   not null,
  has_name   bigint not null,
  has_mail   bigint not null,
  has_record bigint not null,
  primary key (added_by, purchase)
);

alter table brought_codes add column added_by text; -- a later import than its order's; null = it came with its order
create index brought_codes_added_by on brought_codes (added_by) where added_by is not null;
