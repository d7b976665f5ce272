-- The erasures that this database has. A backup lacks the later ones, which are repeated from their files.
create table erasures (
  erasure text primary key
);
