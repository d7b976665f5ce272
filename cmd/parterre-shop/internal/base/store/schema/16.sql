-- Tickets of the help desk that have a note of their requester's orders: it may ask for the same one again.
create table noted_tickets (
  ticket text   not null primary key,
  at     bigint not null
);
