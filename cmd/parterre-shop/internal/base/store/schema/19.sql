-- People with a membership of the organiser: package membership. A row is worked off by package work until its member
-- has the mail with the link that shows the membership.
create table members (
  member    text   not null primary key,   -- the mail_hash, as links have it
  step      text   not null,
  due       bigint,
  busy      bigint not null default 0,
  version   bigint not null default 1,
  tries     bigint not null default 0,
  round     bigint not null default 0,
  created   bigint not null,               -- when the last mail was asked for
  mail      bytea  not null,               -- sealed with the shop's key
  mail_hash bytea  not null,
  language  text   not null,
  since     bigint not null,
  until     bigint not null
);
create index members_due on members (due) where due is not null;
create index members_hash on members (mail_hash);
