-- A purchase is a list of lines. Where the column is empty, the row has its lines in event, hold, places, season and
-- extras. New rows fill only event and hold, from their first line.
alter table purchases add column lines   text   not null default '';
alter table purchases add column dates   text   not null default ''; -- the events of all lines but the extras
alter table purchases add column refused text   not null default ''; -- the lines that could not be had, as JSON
alter table purchases add column choices bigint not null default 1;  -- how many lines it ever had, without extras
-- The cart that a choice of this name has joined. Such a row is failed, and only keeps others from using the name.
alter table purchases add column joined  text   not null default '';
