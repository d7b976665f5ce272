-- What the tickets that an exchange gives back are worth, and how much of that is to pay for it. The credit is 0 again
-- once it is a row of payments.
alter table purchases add column worth   bigint  not null default 0;
alter table purchases add column credit  bigint  not null default 0;
alter table purchases add column swapped integer not null default 0; -- 1 = those tickets are cancelled

alter table payments add column source text not null default ''; -- of an exchange's credit: the purchase whose money it is

-- What exchanges have cancelled of each old order.
create table exchanges (
  purchase text    not null,                -- the new one
  place    integer not null,                -- among its old orders
  event    text    not null,
  order_id text    not null,
  version  bigint  not null,                -- of the order, before
  tickets  bigint  not null,                -- how many
  prices   bigint  not null,
  fees     bigint  not null,
  at       bigint  not null default 0,      -- 0 = not yet
  primary key (purchase, place)
);
create index exchanges_at on exchanges (at);
