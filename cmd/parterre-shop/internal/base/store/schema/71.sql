-- What the box office knows of a customer: package customers.
create table customers (
  customer  text   not null primary key,
  details   bytea  not null,            -- name, email, telephone, address and number, as JSON; sealed
  note      bytea,                      -- sealed; null = none
  mail_hash bytea,                      -- null = no email. Several records may share one
  imported  text   not null default '', -- the import that made the record; empty = staff made or changed it
  version   bigint not null default 1,
  edited    bigint not null             -- when the record was last written
);
create index customers_mail on customers (mail_hash) where mail_hash is not null;

-- By which records are found: short keyed hashes of names, their beginnings, numbers and imports.
create table customer_words (
  word     bigint not null,
  customer text   not null references customers (customer) on delete cascade,
  primary key (word, customer)
);
create index customer_words_customer on customer_words (customer);

alter table people add column customer text references customers (customer) on delete set null; -- null = no record
create index people_customer on people (customer) where customer is not null;

alter table consents add column given_by text; -- the import that brought the yes; null = it was said here
alter table consents add column ended_by text; -- the import of the no; empty = taken back; null = it was said here
create index consents_given_by on consents (given_by) where given_by is not null;
create index consents_ended_by on consents (ended_by) where ended_by is not null;

alter table letters add column language text not null default 'en'; -- of the author; for readers without an order
