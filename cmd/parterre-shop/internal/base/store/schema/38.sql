-- The books: package books. Each row moves an amount between two accounts, so the books balance by their shape.
-- A row is never changed and never deleted, and names no person.
create table postings (
  subject  text   not null,                 -- a purchase, card/ID or provider/ID
  entry    bigint not null,                 -- counts the subject's entries from 1
  kind     text   not null,
  debit    text   not null,
  credit   text   not null,
  event    text   not null,                 -- of a sale; else empty
  rate     bigint not null,                 -- of VAT, in hundredths of a percent
  currency text   not null,
  amount   bigint not null,                 -- with VAT; below 0 = it reverses earlier rows
  vat      bigint not null,                 -- that the amount contains
  at       bigint not null,                 -- when it counts: the first open moment if its day was closed
  primary key (subject, entry, kind, debit, credit, event, rate, currency)
);
create index postings_at on postings (at);
create index postings_event on postings (event) where event != '';

alter table shop add column closed_until bigint not null default 0; -- the first moment at which the books are open
alter table shop add column books_opened bigint not null default 1; -- when the opening entries were complete; 0 = not
                                                                    -- yet; 1 = the database never needed any
alter table shop add column opening      text   not null default ''; -- the last purchase or card/ID that was opened
update shop set books_opened = 0; -- a new database has no row yet

alter table payments add column booked bigint not null default 0; -- when it counts in the books: at, or the first open
                                                                  -- moment if its day was closed
update payments set booked = at;
create index payments_booked on payments (booked);
alter table payments add column rounding bigint not null default 0; -- of cash: amount + rounding has changed hands

alter table invoices add column taxes text not null default ''; -- the VAT that it states, as JSON; empty = that of its
                                                                -- lines alone

-- The journal shows only columns that never change. The till of a gift card's payment does, when its code is replaced.
create view journal as
  select at, subject || '/' || entry as voucher, subject, kind, debit, credit, event, '' as till, rate, currency,
    amount, vat
  from postings
  union all
  select booked, payment, purchase, means,
    case means when 'gift' then 'gift_cards' when 'closing' then 'cash' when 'credit' then 'moved'
      when 'till' then 'old_till' else means end,
    case when purchase != '' then 'buyers' when means = 'closing' then 'till_differences' else 'safe' end,
    '', case means when 'gift' then '' else till end, cast(0 as bigint), currency, amount, cast(0 as bigint)
  from payments
  union all
  select booked, payment, purchase, 'rounding', 'cash', 'cash_rounding', '', till, cast(0 as bigint), currency,
    rounding, cast(0 as bigint)
  from payments where rounding != 0;
