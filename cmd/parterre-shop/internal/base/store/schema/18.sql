-- Events whose sale is open for a share of the visitors first.
create table silent_launches (
  event   text   not null primary key,
  percent bigint not null                  -- of the visitors; 100 = everybody
);
