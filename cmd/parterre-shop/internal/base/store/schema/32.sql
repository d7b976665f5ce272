-- A query uses an index with a condition only if it states that condition, too.
create index shows_kind on shows (kind);
create index shows_date_of on shows (date_of);
create index purchases_sold on purchases (sold_at) where sold_at > 0;
create index payments_closings on payments (at) where means = 'closing';
create index codes_gift_cards on codes (created) where kind = 'gift_card';
create index codes_members on codes (until) where kind = 'member';
create index refused_addresses_at on refused_addresses (at);
create index shows_minutes on shows (minutes) where minutes > 0;
create index sales_totals_quarter on sales_totals (quarter);
