-- Events that staff have cancelled here: their orders are cancelled one after the other by package work, and with them
-- the money goes back.
create table cancelled_events (
  event      text not null primary key,
  step       text not null,
  due        bigint,
  busy       bigint not null default 0,
  version    bigint not null default 1,
  tries      bigint not null default 0,
  round      bigint not null default 0,
  created    bigint not null,
  last_order text not null default ''      -- all up to this one are done
);
create index cancelled_events_due on cancelled_events (due) where due is not null;
