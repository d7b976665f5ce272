-- PostgreSQL's image runs this once, on an empty volume. Shop and relay each reach only their own database.
\getenv shop SHOP_PASSWORD
\getenv relay RELAY_PASSWORD
create role shop login password :'shop';
create role relay login password :'relay';
create database shop owner shop;
create database relay owner relay;
revoke all on database shop, relay from public;
