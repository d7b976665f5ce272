-- An imported gift card whose code could be guessed counts only at the till.
alter table codes add column for_till integer not null default 0; -- 1 = the gift card is unknown online
update codes set for_till = 1 where imported != '' and first_code = '';

-- Reports do not count an import that was taken back as a refund.
create index purchases_taken_back on purchases (purchase) where request like '%"taken_back":true%';
