-- An invoice's number is its key. What it prints is a series, which may be empty, and a count within that series.
alter table invoices add column printed text not null default '';
update invoices set printed = cast(number as text);
create unique index invoices_printed on invoices (printed);

create table invoice_series (
  series text   not null primary key,  -- a prefix with its year filled in
  issued bigint not null               -- the count of its last invoice
);
insert into invoice_series (series, issued) select '', invoices from shop where invoices > 0;

-- What else was true when it was written, as JSON: its zone, payments, and the invoices that it corrects.
alter table invoices add column facts text not null default ''; -- empty = an earlier version wrote it

-- A row is never changed and never deleted, since invoices name it.
create table invoice_logos (
  logo    text  not null primary key,  -- a hash of the picture
  picture bytea not null               -- JPEG
);

-- When its event began as the day for paying its invoice was set; 0 = it had no date.
alter table purchases add column due_for bigint not null default 0;
update purchases set due_for = coalesce((select starts_at from watched_events w where w.event = purchases.event), 0)
  where billing != '' and outstanding > 0;
