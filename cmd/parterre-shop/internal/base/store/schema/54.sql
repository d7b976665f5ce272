-- How often the purchase's record in the cluster was rewritten; -1 = a recovery is restoring the row.
alter table purchases add column recorded bigint not null default 0;
-- When a recovery found that staff must decide before money goes back; 0 = they need not.
alter table purchases add column doubted bigint not null default 0;
-- Its orders that a restored cluster lacks, as a JSON list.
alter table purchases add column lost text not null default '';

-- 1 = the cluster does not have its number yet, so it is neither shown nor mailed.
alter table invoices add column unrecorded integer not null default 0;
-- 1 = a recovery has written it from its record, which has the sums but no address and no wording.
alter table invoices add column restored integer not null default 0;

-- While a recovery is unfinished: the time from which it reads the provider's payments.
alter table shop add column recovering bigint not null default 0;
