-- What the shop knows beside the tables of salesdb, which has the events, orders and tickets. Times are milliseconds since
-- 1970, money is in minor units. PostgreSQL and SQLite both take this.

-- Whose database it is: a name that only the right key file leads to.
create table shop (
  one  integer not null primary key,       -- 1
  name text not null
);

-- purchases and mails are worked off step by step by package work, and share the columns step to created.
create table purchases (
  purchase    text not null primary key,   -- random; the core knows it as the buyer and as the order's reference
  step        text not null,               -- the call that may be under way
  due         bigint,                      -- when to work on it next; null = it is over
  busy        bigint not null default 0,   -- 1 = somebody works on it, and has it until due
  stale       bigint not null default 0,   -- 1 = the order was changed while somebody worked on the row
  version     bigint not null default 1,   -- counts the writes: whoever knows an older one has lost the row
  tries       bigint not null default 0,   -- of this step
  round       bigint not null default 0,   -- part of the provider's keys; rises when an error is stuck to one
  created     bigint not null,
  event       text not null,
  request     text not null,               -- the places that the buyer asked for, as the core takes them
  language    text not null default 'en',
  places      text not null default '',    -- those that are held, as the core tells them
  hold        text not null default '',    -- also the order's id
  extras      text not null default '',    -- places of other events that are paid with these, as a JSON list
  payer       text not null default '',    -- the purchase that paid, of tickets that were passed on
  pay_until   bigint not null default 0,
  payment     text not null default '',    -- the provider's name for it
  payment_url text not null default '',
  currency    text not null default '',
  amount      bigint not null default 0,   -- to be paid
  captured    bigint not null default 0,   -- what the provider took, and
  refunded    bigint not null default 0,   -- gave back of it
  sold_at     bigint not null default 0,   -- 0 = it never came to tickets
  reason      text not null default '',    -- why not, as a code
  cancelling  text not null default '',    -- tickets that the buyer gives back, as a JSON list
  origin      text not null default '',    -- a keyed hash of the address that the buyer came from
  card        text not null default '',    -- tells cards apart, without their numbers
  bill        text not null default '',    -- what was paid for, as a JSON list: places of each kind, and fees, with their VAT
  fees_kept   bigint not null default 0,   -- fees per order that stay due though the core gave them back with an order's
                                           -- last ticket: one that was passed on before is still valid
  season      text not null default ''     -- what is held at the other events of a season, as JSON
);
create index purchases_due on purchases (due) where due is not null;
create index purchases_origin on purchases (origin, created) where origin != '';
create index purchases_card on purchases (card, created) where card != '';
create index purchases_created on purchases (created); -- reports ask who gave up in some weeks

create table mails (
  mail     text not null primary key,      -- also the Message-ID, so that a mail that comes twice is shown once
  step     text not null,
  due      bigint,
  busy     bigint not null default 0,
  version  bigint not null default 1,
  tries    bigint not null default 0,
  round    bigint not null default 0,
  created  bigint not null,
  purchase text not null references purchases (purchase),
  template text not null
);
create index mails_due on mails (due) where due is not null;

-- Who bought. Without the row nobody knows: to erase a person, delete it. Name and address are sealed with the shop's key;
-- mail_hash finds an address without telling it.
create table people (
  purchase  text not null primary key references purchases (purchase),
  name      bytea not null,
  mail      bytea not null,
  mail_hash bytea not null
);
create index people_mail on people (mail_hash);

-- What the rules against fraud decided, and why: before a payment, and once it was refused also after.
create table risk_checks (
  purchase text not null references purchases (purchase),
  at       bigint not null,
  decision text not null,                  -- go_on, ask_bank or refuse
  rule     text not null,                  -- that decided; empty = none had anything against it
  facts    text not null,
  primary key (purchase, at)
);
