-- On which days the events of a period were at its closing. So its files stay as they are if an event is postponed.
create table closed_events (
  event text   not null,
  until bigint not null,                    -- the end of the period
  day   text   not null,                    -- as 2027-03-01; empty = it had no date
  primary key (event, until)
);

-- The shop's clocks in the closed periods. So closed days stay as they are if the shop gets another time zone.
create table closed_clocks (
  until    bigint not null primary key,     -- when the clocks were changed, or a period ended
  ahead    bigint not null,                 -- of UTC before that time, in seconds
  next_day bigint not null                  -- on which until lies, counted from the first day of 1970
);

-- The house's numbers for the journal's accounts.
create table account_numbers (
  one     integer not null primary key,
  numbers text    not null                  -- as staff have typed them: a line for each, as tickets 2.6 = 3200
);

-- The cash that staff counted at a drawer's last closing. The ledger file checks the journal against it.
create table till_counts (
  till     text   not null,
  currency text   not null,
  counted  bigint not null,
  primary key (till, currency)
);

-- The event that a subscription had until its sale, if it was sold without it. Reports of earlier days still name it.
alter table purchases add column cart_event text not null default '';

create index postings_gift_cards on postings (at) where debit = 'gift_cards' or credit = 'gift_cards';
drop index purchases_sold; -- the report of orders reads the journal
