-- Addresses for which the mail server refused the last mail: package post. A mail that it takes deletes the row.
create table refused_addresses (
  address   text   not null primary key,   -- the mail_hash, as links have it
  mail_hash bytea  not null,
  at        bigint not null,
  for_good  bigint not null,               -- 0 = the mail is sent again
  of_text   bigint not null,               -- 1 = the address was taken, and the mail's text was not
  answer    bytea  not null                -- of the mail server; sealed with the shop's key
);
create index refused_addresses_hash on refused_addresses (mail_hash);
