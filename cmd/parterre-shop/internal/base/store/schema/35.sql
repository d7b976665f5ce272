-- provider names the payment provider that has the purchase's payment. Releases without this column know Stripe only.
alter table purchases add column provider text not null default 'Stripe';
