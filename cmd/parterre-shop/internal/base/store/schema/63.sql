alter table subscribers add column unsent bigint not null default 0; -- milliseconds for which the mails of ended offers were put off
