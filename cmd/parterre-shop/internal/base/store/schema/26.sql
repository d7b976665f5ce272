-- Rights that buyers show: package codes. A membership is a code for one person, and a gift card is a code with money.
-- A member's row is worked off by package work until the member has the mail with the link.
create table codes (
  code       text   not null primary key,    -- a keyed hash of what is typed, or of the member's address
  step       text   not null default 'done',
  due        bigint,
  busy       bigint not null default 0,
  version    bigint not null default 1,
  tries      bigint not null default 0,
  round      bigint not null default 0,
  created    bigint not null,                -- of a member: when the last mail was asked for
  kind       text   not null,                -- code, member, gift_card
  name       text   not null,                -- for staff: SUMMER27, Members, the end of a gift card's code
  batch      text   not null default '',     -- the form that made it, maybe with other codes
  who        text   not null default '',     -- of the staff
  typed      bytea,                          -- what buyers type; sealed
  scope      text   not null default '',     -- where it counts: an event, a show, a group, or empty for all
  types      text   not null default '',     -- JSON: beginnings of the keys of the ticket types that it opens
  allotments text   not null default '',     -- JSON: the allotments that it opens
  percent    bigint not null default 0,      -- off each place, in hundredths of a percent
  amount     bigint not null default 0,      -- or this sum off each place; of a gift card: what it was worth at first
  balance    bigint not null default 0,      -- of a gift card: amount, less its rows in payments
  currency   text   not null default '',
  uses       bigint not null default 0,      -- how many places may have it; 0 = any number
  per_buyer  bigint not null default 0,      -- the same for each buyer
  used       bigint not null default 0,      -- the sum of purchases.code_uses
  bank       bigint not null default 0,      -- 1 = its buyers may pay by bank transfer
  purchase   text   not null default '',     -- of a gift card: the purchase that bought it
  ticket     text   not null default '',     -- and its ticket there
  mail       bytea,                          -- of a member; sealed
  mail_hash  bytea,
  language   text   not null default '',
  since      bigint not null default 0,
  until      bigint not null default 0       -- 0 = for ever
);
create index codes_due on codes (due) where due is not null;
create index codes_hash on codes (mail_hash) where mail_hash is not null;
create index codes_batch on codes (batch) where batch != '';
create index codes_purchase on codes (purchase) where purchase != '';

insert into codes (code, step, due, busy, version, tries, round, created, kind, name, types, allotments, mail, mail_hash,
    language, since, until)
  select member, step, due, busy, version, tries, round, created, 'member', 'Members', '["member"]', '["members"]', mail,
    mail_hash, language, since, until
  from members;
drop table members;
create view members as
  select code as member, step, due, busy, version, tries, round, created, mail, mail_hash, language, since, until
  from codes where kind = 'member';

alter table purchases add column code       text   not null default '';
alter table purchases add column code_uses  bigint not null default 0;  -- how many of its places have the code
alter table purchases add column code_limit bigint not null default -1; -- uses that were left for its buyer; -1 = unknown
alter table purchases add column discount   bigint not null default 0;  -- what the code takes off, in all
alter table purchases add column gift_card  text   not null default ''; -- that is to pay at the checkout
create index purchases_code on purchases (code) where code != '';
