-- The staff. A person is a key of the cluster, which alone knows the roles.
create table staff_people (
  person    text   not null primary key,  -- the name of the key
  name      bytea  not null,              -- sealed
  mail      bytea,                        -- sealed; null = removed
  mail_hash bytea  not null,
  secret    bytea,                        -- of the key, sealed; null = the key is not made yet, or was removed
  invited   bigint not null default 0,    -- the time of the last invitation
  seen      bigint not null default 0,    -- the time of the last sign-in
  seen_by   text   not null default '',   -- link, code or passkey
  removed   bigint not null default 0     -- when; the row stays, so that earlier sales keep the name
);
create unique index staff_people_current on staff_people (mail_hash) where removed = 0;
create index staff_people_mail on staff_people (mail_hash);

-- Links that sign in once, and the queue of their mails.
create table staff_links (
  link    text   not null primary key,    -- a hash of the token
  step    text   not null,
  due     bigint,
  busy    bigint not null default 0,
  version bigint not null default 1,
  tries   bigint not null default 0,
  round   bigint not null default 0,
  created bigint not null,
  kind    text   not null,                -- first-run, invitation or sign-in
  person  text   not null,                -- '' for first-run
  sender  text   not null,                -- the name of the key that invited
  content bytea  not null,                -- sealed JSON with the token and the code
  guesses bigint not null default 0,      -- of the code
  until   bigint not null                 -- 0 = used or ended
);
create index staff_links_due on staff_links (due) where due is not null;
create index staff_links_person on staff_links (person);

create table staff_passkeys (
  passkey text   not null primary key,    -- a hash of the credential's id
  person  text   not null,
  content bytea  not null,                -- sealed JSON with its name and the credential
  created bigint not null,
  used    bigint not null default 0       -- when the last challenge that it answered was made
);
create index staff_passkeys_person on staff_passkeys (person);

-- '' = the user has signed in with an API key or a provider.
alter table staff_sessions add column person text not null default '';
-- 1 = a first-run link began the session.
alter table staff_sessions add column is_first_run bigint not null default 0;
