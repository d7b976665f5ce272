-- What a person on a waiting list has asked for: package notify.
alter table subscribers add column wheelchairs bigint not null default 0; -- how many of the places are wheelchair places
alter table subscribers add column accepts     bigint not null default 0; -- catalog.Traits; 0 = ordinary seats, side by side
