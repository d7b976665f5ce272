-- A sale by lot. Its row stays for ever, as the public record.
create table ballots (
  ballot         text   not null primary key, -- feeds the draw, and never changes
  step           text   not null,             -- open, close, review, sealed; done = its entries are deleted
  due            bigint,
  busy           bigint not null default 0,
  version        bigint not null default 1,
  tries          bigint not null default 0,
  round          bigint not null default 0,
  created        bigint not null,
  opens          bigint not null,
  closes         bigint not null,
  draws          bigint not null,
  offer_hours    bigint not null,
  members_only   bigint not null,
  count          bigint not null default 0,   -- the last number that an entry got
  closed_at      bigint not null default 0,   -- when the count became public
  beacon_round   bigint not null,
  earlier_rounds text   not null default '[]',
  signature      text   not null default ''   -- of the beacon's round; '' = not drawn
);
create index ballots_due on ballots (due) where due is not null;

-- The dates that are sold by a ballot.
create table ballot_dates (
  event     text   not null primary key,
  ballot    text   not null,
  begins    bigint not null,                  -- as last seen
  cancelled bigint not null default 0,        -- 1 = cancelled or deleted
  told      bigint not null default 0         -- the entries up to this number have a mail about that
);
create index ballot_dates_ballot on ballot_dates (ballot);

-- A person's entry in a ballot. Its rank follows from its number and the ballot's record.
create table entries (
  entry     text   not null primary key,
  ballot    text   not null,
  number    bigint not null default 0,        -- 0 = unconfirmed
  state     text   not null,                  -- asked, in, aside, left, offered, bought
  dates     text   not null,                  -- keys of events, with a space before and after each
  quantity  bigint not null,
  category  text   not null,
  language  text   not null,
  created   bigint not null,
  mailed    bigint not null,                  -- when its link was last sent
  offer     text   not null default '',       -- a purchase
  aside_for text   not null default '',       -- the kind of the group with which it was set aside
  aside_by  text   not null default '',
  aside_at  bigint not null default 0,
  name      bytea  not null,                  -- sealed
  address   bytea  not null,                  -- sealed
  mail_hash bytea  not null,
  mailbox   text   not null,                  -- a keyed hash, as the next three are
  domain    text   not null,                  -- '' = a large mail provider
  name_hash text   not null,
  origin    text   not null
);
create unique index entries_mailbox on entries (ballot, mailbox);
create unique index entries_number on entries (ballot, number) where number > 0;
create index entries_mail on entries (mail_hash);
create index entries_asked on entries (entry) where number = 0;

-- The numbers that a ballot's record lists as set aside. They outlast their entries.
create table set_aside (
  ballot text   not null,
  number bigint not null,
  primary key (ballot, number)
);

-- Mails to the people who have entered a ballot.
create table entry_mails (
  mail     text   not null primary key,       -- also the Message-ID
  step     text   not null,                   -- send
  due      bigint,
  busy     bigint not null default 0,
  version  bigint not null default 1,
  tries    bigint not null default 0,
  round    bigint not null default 0,
  created  bigint not null,
  entry    text   not null,
  template text   not null,
  event    text   not null
);
create index entry_mails_due on entry_mails (due) where due is not null;

alter table subscribers add column rank bigint not null default 2000000000; -- in a ballot; the default is after all
alter table subscribers add column entry text not null default '';
