-- The mails that invite people to a waiting room: package letters, worked off by package work. Their links are signed,
-- and need no row.
create table room_invitations (
  guest     text   not null primary key,   -- a keyed hash of event and mailbox
  step      text   not null,
  due       bigint,
  busy      bigint not null default 0,
  version   bigint not null default 1,
  tries     bigint not null default 0,
  round     bigint not null default 0,
  created   bigint not null,
  event     text   not null,
  language  text   not null,
  mail      bytea  not null,               -- sealed
  mail_hash bytea  not null
);
create index room_invitations_due on room_invitations (due) where due is not null;
create index room_invitations_event on room_invitations (event);
create index room_invitations_hash on room_invitations (mail_hash);
