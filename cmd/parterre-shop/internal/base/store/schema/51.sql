create index orders_buyer on orders (buyer); -- the other events of a purchase: package listing
