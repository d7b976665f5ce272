-- The days of the shop's accounts that imported statements have covered.
create table bank_days (
  account text not null, -- an IBAN
  day     text not null, -- as 2027-03-26
  primary key (account, day)
);
