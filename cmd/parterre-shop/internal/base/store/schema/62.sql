-- The sign-ups and entries that count against --purchases-per-address.
create table sent_forms (
  form    text   not null primary key,   -- random, or a keyed hash of origin and device
  origin  text   not null,               -- the kind of form, and a keyed hash of the client's address
  created bigint not null
);
create index sent_forms_origin on sent_forms (origin, created);
drop index subscribers_origin;
