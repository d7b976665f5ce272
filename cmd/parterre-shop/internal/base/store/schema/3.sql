-- What people hear of afterwards, by mail or on their phones: package notify. Its rows are worked off step by step by
-- package work, as purchases are.

-- What the buyers of each event know of it. Where it is otherwise now, they have to be told.
create table watched_events (
  event      text not null primary key,
  step       text not null,                -- learn: nobody was told anything; watch; done, when the event is over
  due        bigint,
  busy       bigint not null default 0,
  stale      bigint not null default 0,    -- 1 = something has changed while somebody worked on the row
  version    bigint not null default 1,
  tries      bigint not null default 0,
  round      bigint not null default 0,
  created    bigint not null,
  cancelled  bigint not null default 0,    -- 1 = they know that it does not take place
  starts_at  bigint not null default 0,    -- when they think that it begins; 0 = nobody knows
  hall       text not null default '',     -- and where
  differs_at bigint not null default 0,    -- since when it is otherwise than they know; 0 = it is not
  reminded   bigint not null default 0,    -- the beginning of which they were reminded
  -- When the public was told that it begins, and when it was to begin before that: search engines want to know both.
  -- 0 = nobody knows.
  public_start   bigint not null default 0,
  previous_start bigint not null default 0
);
create index watched_events_due on watched_events (due) where due is not null;

-- Who asked to be told of something. Where to is sealed with the shop's key; address_hash finds it without telling it.
create table subscribers (
  subscriber   text not null primary key,
  topic        text not null,              -- order: what buyers are told by mail, also on this phone; seats: places are
                                           -- free again; turn: it is nearly the visitor's turn in the waiting room
  event        text not null,
  purchase     text not null default '',   -- of the topic order
  language     text not null,
  created      bigint not null,
  origin       text not null default '',   -- a keyed hash of the address that the request came from
  address      bytea not null,
  address_hash bytea not null,
  confirmed    bigint not null,            -- 0 = nobody has answered the mail that asks whether this is wanted
  told         bigint not null default 0,  -- when they were told last; 0 = never
  lane         bigint not null default 0,  -- in the waiting room
  place        bigint not null default -1  -- there; -1 = the shop does not know it yet
);
create index subscribers_event on subscribers (event, topic);
create index subscribers_purchase on subscribers (purchase) where purchase != '';
create index subscribers_address on subscribers (address_hash);
create index subscribers_origin on subscribers (origin, created) where origin != '';

-- What has to be told to whom: to the buyer of a purchase by mail, or to a subscriber.
create table notices (
  notice     text not null primary key,    -- also the Message-ID
  step       text not null,                -- send
  due        bigint,
  busy       bigint not null default 0,
  version    bigint not null default 1,
  tries      bigint not null default 0,
  round      bigint not null default 0,
  created    bigint not null,
  event      text not null,
  template   text not null,
  purchase   text not null default '',
  subscriber text not null default ''      -- empty = the buyer of the purchase
);
create index notices_due on notices (due) where due is not null;
