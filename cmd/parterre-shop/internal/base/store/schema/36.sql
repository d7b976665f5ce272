-- The text of the column what as a JSON list of its key and its values, so that only the key is translated. It names no
-- buyer. Empty in the rows of earlier releases.
alter table staff_actions add column what_parts text not null default '';
