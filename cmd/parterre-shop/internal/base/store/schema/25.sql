-- Money that did not go through the payment provider. Rows are never deleted, and their amounts never change: a mistake is
-- put right by further rows. What a purchase still owes is its total, less what the provider has, less its rows here.
create table payments (
  payment  text   not null primary key,     -- named by the form or by the bank: what comes twice counts once
  purchase text   not null default '',      -- empty = it is a drawer's own money
  at       bigint not null,
  means    text   not null,                 -- cash, terminal, bank, gift, credit, closing; till = of earlier versions
  amount   bigint not null,                 -- below 0 = given back, or taken out
  currency text   not null,
  till     text   not null default '',      -- the drawer, or the gift card
  who      text   not null default '',      -- of the staff
  corrects text   not null default '',      -- the payment that was booked with the wrong means
  closing  text   not null default '',      -- the closing of its till that has counted it
  about    bytea                            -- what the bank tells of the payer, or a note; sealed
);
create index payments_purchase on payments (purchase, at);
create index payments_at on payments (at);
create index payments_till on payments (till, closing) where till != '';

-- Outside the provider: above 0 the buyer has yet to pay it, below 0 staff have yet to give it back.
alter table purchases add column outstanding bigint not null default 0;

-- captured and refunded are the provider's alone from now on. What staff took and gave back becomes rows.
insert into payments (payment, purchase, at, means, amount, currency)
  select purchase || '/till', purchase, case when sold_at > 0 then sold_at else created end, 'till',
    case when sold_at > 0 then captured else amount end, currency
  from purchases where payment = 'till' and (captured > 0 or sold_at = 0 and amount > 0 and step in ('confirm', 'settle'));
insert into payments (payment, purchase, at, means, amount, currency)
  select purchase || '/till/back', purchase,
    coalesce((select max(at) from staff_actions a where a.purchase = purchases.purchase and a.at > sold_at), sold_at + 1),
    'till', -refunded, currency
  from purchases where payment = 'till' and refunded > 0;
update purchases set captured = 0, refunded = 0 where payment = 'till';

insert into payments (payment, purchase, at, means, amount, currency, who)
  select id, purchase, settled_at, 'bank', -amount, currency, settled_by from money_cases
  where settled_at > 0 and kind in ('refund_failed', 'refund_refused', 'refund_unclear');
alter table purchases drop column by_hand;

-- Differences at the till follow from the rows.
update purchases set step = 'settle', due = 1
  where due is null and purchase in (select purchase from money_cases where kind = 'till' and settled_at = 0);
