-- The security log: changes of the settings that can redirect money or access.
create table audit_entries (
  entry   text   not null primary key,
  created bigint not null,
  subject text   not null,                -- account, books, email, passkeys, payments or people
  who     text   not null,                -- the name of the key that made the change; '' = a command on the server
  proof   text   not null,                -- how that user had signed in
  person  text   not null,                -- the person whose access changed; '' = none
  lines   bytea  not null                 -- sealed JSON that says what changed
);
create index audit_entries_created on audit_entries (created);

-- The queue of the mails that report those changes.
create table audit_mails (
  mail      text   not null primary key,
  step      text   not null,
  due       bigint,
  busy      bigint not null default 0,
  version   bigint not null default 1,
  tries     bigint not null default 0,
  round     bigint not null default 0,
  created   bigint not null,
  entry     text   not null,
  recipient text   not null,              -- the name of the recipient's key
  content   bytea  not null               -- sealed JSON with the address, which a removed person's row loses
);
create index audit_mails_due on audit_mails (due) where due is not null;

-- How a person has signed in; '' = the user is no person, or an earlier version began the session.
alter table staff_sessions add column proof text not null default '';
-- The tries that count towards the daily limit. A try is compared with all open codes, but counts here at only one.
alter table staff_links add column daily_guesses bigint not null default 0;
