-- A change of the hall that waits for carts or for a person: package staff. The row goes when all its dates sell again.
create table hall_changes (
  event text not null primary key,         -- at which it was begun
  plan  text not null                      -- JSON: the new chart, and each date with what it was before
);

-- Phones that may scan at one event, and the codes with which they sign in.
create table stewards (
  secret  text   not null primary key,     -- a hash of the code, or of the phone's cookie
  is_code bigint not null,
  event   text   not null,
  name    bytea  not null,                 -- the steward's, sealed
  manager text   not null,                 -- the name of the key in whose name the phone scans
  lender  bytea  not null,                 -- sealed: that key, or the manager's session if a provider has signed it in
  since   bigint not null,
  until   bigint not null
);
create index stewards_event on stewards (event);
