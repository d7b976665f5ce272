-- What services for analytics are still to be told of orders: package analytics. A row goes once it was sent.
create table analytics (
  message text   not null primary key,     -- tells neither order nor buyer
  step    text   not null,
  due     bigint,
  busy    bigint not null default 0,
  version bigint not null default 1,
  tries   bigint not null default 0,
  round   bigint not null default 0,
  created bigint not null,
  service text   not null,
  event   text   not null,
  sale    text   not null                  -- places and prices, as JSON
);
create index analytics_due on analytics (due) where due is not null;
