-- Files of another system, from their upload until an hour after their last step.
create table move_drafts (
  draft  text   not null primary key,
  at     bigint not null,                -- of its last step
  format bigint not null,                -- the version of its state and its parts
  state  bytea  not null                 -- its columns, progress and report; sealed
);

create table move_parts (
  draft   text   not null references move_drafts (draft) on delete cascade,
  part    bigint not null,               -- -1 is the file itself
  content bytea  not null,               -- some orders, customers or gift cards; sealed
  primary key (draft, part)
);

-- Imports that can be taken back.
create table move_imports (
  name      text   not null primary key, -- as in purchases.imported
  at        bigint not null,
  kind      text   not null,             -- customers, tickets or cards
  file_rows bigint not null
);
