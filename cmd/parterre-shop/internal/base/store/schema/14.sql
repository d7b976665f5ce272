-- Letters to many people at once: package letters. mail_hash finds an address without telling it, as in people.

-- Whether letters may go to an address. Times are in milliseconds; 0 = never.
create table consents (
  mail_hash bytea  not null primary key,
  asked     bigint not null default 0,     -- a buyer last ticked the box
  given     bigint not null default 0,     -- somebody at the address last said yes
  ended     bigint not null default 0      -- and no. The later one of the two counts
);

create table letters (
  letter   text   not null primary key,
  created  bigint not null,
  who      text   not null,                -- the name of a key, or of an account of the staff
  readers  text   not null,                -- allowing: who said yes to letters; visitors: who has tickets
  event    text   not null,                -- empty = all
  subject  text   not null,
  body     text   not null
);

-- One for each reader, worked off by package work.
create table letter_mails (
  mail      text   not null primary key,   -- also the Message-ID
  step      text   not null,
  due       bigint,
  busy      bigint not null default 0,
  version   bigint not null default 1,
  tries     bigint not null default 0,
  round     bigint not null default 0,
  created   bigint not null,
  letter    text   not null references letters (letter),
  mail_hash bytea  not null
);
create index letter_mails_due on letter_mails (due) where due is not null;
create index letter_mails_letter on letter_mails (letter);
create index letter_mails_hash on letter_mails (mail_hash);
