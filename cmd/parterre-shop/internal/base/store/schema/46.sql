-- What buyers have written for the sheets of their gift cards: package ticket. A line of a purchase names its greeting.
create table greetings (
  greeting text   not null primary key,
  created  bigint not null,
  words    bytea  not null -- sealed
);
