alter table shop add column invoices bigint not null default 0;  -- the number of the last one
alter table shop add column account  text   not null default ''; -- the seller's address and IBAN, as JSON

-- Invoices and credit notes. A row is never changed and never deleted, also when its buyer is erased.
create table invoices (
  number    bigint not null primary key,    -- without a gap
  purchase  text   not null,
  at        bigint not null,
  currency  text   not null,
  bill      text   not null,                -- the lines that differ since the purchase's invoice before, as JSON
  to_pay    bigint not null,                -- what the buyer had yet to pay then; below 0 = to get back
  pay_until bigint not null,                -- 0 = no day was set
  account   text   not null,                -- as in shop
  address   bytea  not null                 -- of its recipient; sealed
);
create index invoices_purchase on invoices (purchase);
create index invoices_at on invoices (at);

-- empty = it gets no invoices; invoiced; withheld = its tickets' codes wait for the money; lapsed = the money never came
alter table purchases add column billing text not null default '';
create index purchases_unpaid on purchases (pay_until) where billing != '' and outstanding > 0;
alter table people add column address bytea;                     -- for the first invoice; sealed

-- The money that banks' files have listed. It counts once it is booked: as rows of payments.
create table transfers (
  transfer text   not null primary key,     -- a keyed hash of day, sum and reference, and a number: it is read only once
  at       bigint not null,                 -- the day on which the bank booked it
  amount   bigint not null,
  currency text   not null,
  format   text   not null,                 -- of the file: camt.053, camt.054 or csv
  name     text   not null,                 -- the bank's, in such files; empty = it has none
  state    text   not null default 'open',  -- open, booked, or aside = it is for no invoice
  about    bytea                            -- the payer and the text while it is open; sealed
);
create index transfers_open on transfers (at, transfer) where state = 'open';
