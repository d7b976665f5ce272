-- What the orders of a retired event need, and the table events lacks. A row is written before the cluster is asked to
-- delete the event, so the event may still exist.
create table retired_events (
  event     text not null primary key,
  time_zone text not null,             -- as the cluster had it
  chart     text not null,             -- its name in the cluster
  drawing   text not null              -- in retired_charts
);
create table retired_charts (
  drawing  text not null primary key,  -- a hash of the document
  document text not null               -- JSON
);
