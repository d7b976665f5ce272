-- A limit for each person: package sale. mailbox is a keyed hash that all addresses of one mailbox share.
alter table people add column mailbox bytea; -- null = an earlier version wrote the row; a background job fills it
create index people_mailbox on people (mailbox) where mailbox is not null;
create index people_without_mailbox on people (purchase) where mailbox is null;

-- The mailboxes and cards against which a purchase at an event with a limit was counted. They outlast a corrected
-- address, an exchange, and the expiry of purchases.card.
create table counted_as (
  purchase text   not null references people (purchase) on delete cascade,
  mailbox  bytea,                          -- null = the row has a card
  card     text   not null,
  at       bigint not null
);
create index counted_as_purchase on counted_as (purchase);
create index counted_as_mailbox on counted_as (mailbox) where mailbox is not null;
create index counted_as_card on counted_as (card) where card != '';

alter table shows add column bound text not null default ''; -- true = tickets stay with their buyer
