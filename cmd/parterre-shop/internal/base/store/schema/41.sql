-- The last complete reading of each payment provider's fees and payouts: package payouts.
create table provider_readings (
  provider text   not null primary key,
  newest   bigint not null,                 -- the time of the newest movement, by the provider's clock; 0 = none
  at       bigint not null                  -- when the reading began; 0 = none is complete yet
);

-- The currencies whose cash is rounded.
create table coins (
  currency text   not null primary key,
  coin     bigint not null                  -- the smallest one, in minor units
);
