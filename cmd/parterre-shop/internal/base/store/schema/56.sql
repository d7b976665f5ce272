-- What staff have saved on the pages under Settings. Rows are never deleted, so the sum of the versions only rises.
create table settings (
  name    text   not null primary key,
  value   text   not null,             -- '' for a secret
  secret  bytea,                       -- sealed; null = it is no secret
  version bigint not null default 1    -- counts the writes
);
