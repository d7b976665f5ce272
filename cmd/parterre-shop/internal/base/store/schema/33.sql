-- A use of a code belongs to a ticket. code_tickets has the numbers of these tickets, as JSON. It is empty in a row
-- that was sold before. The code_uses of such a row belong to its tickets that needed the code or are reduced.
alter table purchases add column code_tickets text not null default '';
-- An exchange borrows the uses of tickets that it will cancel: their numbers as JSON, and the purchase that has them.
alter table purchases add column borrowed text not null default '';
alter table purchases add column lender   text not null default '';
create index purchases_lender on purchases (lender) where lender != '';
create index purchases_payer on purchases (payer) where payer != '';
