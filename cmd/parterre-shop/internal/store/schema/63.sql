alter table subscribers add column unsent bigint not null default 0; -- offers that ended while the mail server put their mail off
