-- Subscriptions whose dates staff have chosen: package setting.
create table subscriptions (
  subscription text   not null primary key,  -- a hash of its name
  name         text   not null,
  events       text   not null,              -- their keys, as JSON
  percent      bigint not null,              -- off each date's prices, in hundredths of a percent; -1 = they are being set
  on_sale      bigint not null               -- 0 = it has ended, or its dates are being changed
);

-- How many tickets of one date an order with this code may have; 0 = as many as the event allows.
alter table codes add column per_order bigint not null default 0;
