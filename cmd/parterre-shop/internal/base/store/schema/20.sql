-- What became of a purchase's money, beside captured and refunded. refunded counts no refund that has failed.
alter table purchases add column asked_at bigint not null default 0;     -- when the payment page was opened
alter table purchases add column unfunded bigint not null default 0;     -- of refunded: waits for the seller's balance
alter table purchases add column owed bigint not null default 0;         -- to the buyer; the provider did not send it
alter table purchases add column by_hand bigint not null default 0;      -- was owed, and staff paid it in another way
alter table purchases add column charged_back bigint not null default 0; -- the buyer's bank took it back
alter table purchases add column marks text not null default '';         -- the refunds and disputes, as last read
create index mails_of_purchase on mails (purchase);                       -- settling asks what the buyer was told

-- Money that needs a person. A row goes when its cause does, and stays for good once staff have settled it.
create table money_cases (
  id         text   not null primary key,
  kind       text   not null,
  purchase   text   not null,              -- purchases lacks it if nobody knows the payment
  event      text   not null,
  payment    text   not null,              -- the provider's name for it
  amount     bigint not null,
  currency   text   not null,
  detail     text   not null,              -- the provider's reason
  since      bigint not null,
  settled_at bigint not null default 0,    -- 0 = it is open
  settled_by text   not null default '',
  note       bytea                         -- sealed; only if purchases lacks the purchase, else in staff_actions
);
create index money_cases_purchase on money_cases (purchase);
create index money_cases_open on money_cases (kind, since, id) where settled_at = 0;
