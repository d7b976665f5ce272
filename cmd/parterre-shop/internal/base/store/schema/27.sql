-- What buyers have answered to an event's questions. Once a purchase has answered, each of its tickets there has a row.
create table answers (
  purchase text  not null,
  event    text  not null,
  ticket   text  not null, -- empty = the answers are for the whole order
  answers  bytea not null, -- JSON, by the IDs of the questions; sealed
  primary key (purchase, event, ticket)
);
create index answers_event on answers (event);

-- The names on tickets, as name_words has the names of buyers. They go with their answers.
create table holder_words (
  word     bytea not null,
  purchase text  not null,
  event    text  not null,
  ticket   text  not null,
  primary key (purchase, event, ticket, word),
  foreign key (purchase, event, ticket) references answers (purchase, event, ticket) on delete cascade
);
create index holder_words_word on holder_words (word);
