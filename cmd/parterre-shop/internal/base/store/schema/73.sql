-- Orders and gift cards can be imported from another system.
alter table purchases add column imported text not null default ''; -- the name of its import; '' = none, or it was refused or taken back
create index purchases_imported on purchases (purchase, imported) where imported != '';

alter table codes add column imported text not null default ''; -- the name of a gift card's import; '' = none
create index codes_imported on codes (code, imported) where imported != '';
