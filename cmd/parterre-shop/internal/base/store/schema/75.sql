-- The staff's list of orders: package ordersearch. The first index has the event, so that a key for a few events skips
-- the other orders without reading their rows. Its condition differs from the usual sold_at > 0, since SQLite would
-- otherwise prefer it in queries that have a better index.
create index purchases_by_sale on purchases (sold_at, event, purchase) where sold_at != 0;
create index purchases_owing on purchases (outstanding) where outstanding > 0;
