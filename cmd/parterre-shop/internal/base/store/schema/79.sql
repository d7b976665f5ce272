-- The history of gift cards. A card that was imported or given away has no order that could keep it.
create table card_actions (
  action text   not null primary key,
  card   text   not null, -- the card's first ID in codes
  at     bigint not null,
  who    text   not null,
  what   text   not null,
  name   text   not null
);
create index card_actions_card on card_actions (card);
