-- Reservations: carts of the till that are kept until a deadline.
alter table purchases add column reserved_until bigint not null default 0; -- a reservation's deadline; 0 = it was none
alter table purchases add column reserved_for bigint not null default 0; -- the beginning for which that deadline was set
create index purchases_reserved on purchases (purchase) where reserved_until > 0 and due is not null;
