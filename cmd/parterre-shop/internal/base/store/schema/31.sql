-- edit is the change of a cart that the step of that name makes, as JSON.
alter table purchases add column edit text not null default '';
-- corrections counts how often the buyer has corrected the mail address after paying.
alter table purchases add column corrections bigint not null default 0;
