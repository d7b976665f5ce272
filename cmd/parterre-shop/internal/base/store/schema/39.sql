-- The bank import: package banking. An invoice keeps its reference. Earlier ones have that of their number (ISO 11649).
alter table invoices add column reference text not null default '';
update invoices set reference =
  'RF' || substr(cast(198 - (number * 1000000 + 271500) % 97 as text), 2) || cast(number as text);
create index invoices_reference on invoices (reference);

-- Why a transfer waits; empty = version 0.3.0 has read it.
alter table transfers add column reason text not null default '';
-- The reason of one that may be another transfer, once files have shown that it is not; empty = they cannot.
alter table transfers add column otherwise text not null default '';
create index transfers_former on transfers (at) where reason = '';

-- The purchases whose references a transfer on the shop's account names.
create table transfer_purchases (
  transfer text not null,
  purchase text not null,
  primary key (transfer, purchase)
);
create index transfer_purchases_purchase on transfer_purchases (purchase);

-- A transfer has a sighting for each way in which files have written it. By them it is known when it comes again.
create table sightings (
  sighting text   not null primary key,  -- the transfer, and a keyed hash of the file's row
  transfer text   not null,
  at       bigint not null,              -- the day of the booking in that row
  marks    text   not null,              -- format, sum, days and keyed hashes of the bank's names for it, as JSON
  words    text                          -- short keyed hashes of the words of payer and text, as JSON
);
create index sightings_at on sightings (at);
create index sightings_transfer on sightings (transfer);

create table bank_reports (
  report text   not null primary key,
  at     bigint not null,
  lines  bytea  not null                 -- what became of each row of a file; sealed
);

-- Files that wait until staff have named their columns.
create table bank_drafts (
  draft   text   not null primary key,
  at      bigint not null,
  content bytea  not null,               -- sealed
  tried   bytea  not null                -- the layouts that were named and are not saved yet; sealed
);

create table bank_layouts (
  layout  text   not null primary key,   -- the fingerprint of a CSV file's heading
  at      bigint not null,
  columns text   not null                -- their headings and meanings, as JSON
);

-- transfers.format: of the file: camt.052, camt.053, camt.054, mt940 or csv
