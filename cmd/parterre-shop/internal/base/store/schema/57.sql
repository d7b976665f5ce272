-- When the last nightly backup succeeded, or else when setup scheduled the first; 0 = none is expected.
alter table shop add column backed_up bigint not null default 0;
