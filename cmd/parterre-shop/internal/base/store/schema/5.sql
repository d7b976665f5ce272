-- Who of the staff has signed in. The browser has a random name, of which this is a hash. token is sealed: an API key of
-- the cluster, or what the sign-in provider gave.
create table staff_sessions (
  session text   not null primary key,
  token   bytea  not null,
  until   bigint not null
);
