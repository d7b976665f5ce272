-- What staff did for buyers, and why. That is sealed with the shop's key, since it may tell of a person, and empty once
-- this one is erased.
create table staff_actions (
  action   text   not null primary key,
  purchase text   not null references purchases (purchase),
  at       bigint not null,
  who      text   not null,                -- the name of their key, or of their account
  what     text   not null,                -- names no buyer
  why      bytea  not null
);
create index staff_actions_purchase on staff_actions (purchase);

-- By which staff find buyers: keyed hashes of the words in their names. Without the key they tell which buyers have a
-- word in common, and how frequent it is.
create table name_words (
  word     bytea not null,
  purchase text  not null references people (purchase) on delete cascade,
  primary key (word, purchase)
);
create index name_words_purchase on name_words (purchase);

create index orders_order on orders (order_id); -- a ticket's name tells no event
