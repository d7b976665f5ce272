-- A fingerprint of each key in use, in the key file's order, with spaces between them: package store.
alter table shop add column fingerprints text not null default ''; -- '' = not recorded yet
