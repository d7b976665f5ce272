-- Codes whose names staff have chosen are also found by similar spellings: package codes.
-- What these spellings have in common; ? = it is not known, so each lookup compares the name; empty = a generated code.
alter table codes add column alike text not null default '';
update codes set alike = '?'
  where kind = 'code' and batch in (select batch from codes where kind = 'code' group by batch having count(*) = 1);
create index codes_alike on codes (alike) where alike != '';
