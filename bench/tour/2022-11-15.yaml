# The on-sale of 15 November 2022, for `parterre-bench tour`. Each line is a flag of that command, and a flag on the
# command line wins. parterre-bench trace --help explains the shoppers' parameters.
title: The on-sale of 15 November 2022

# Facts from Ticketmaster's statement of 17 November 2022, in which it also counts 3.5 million registrations, and
# errors in about 15 % of all interactions:
# https://variety.com/2022/music/news/ticketmaster-explains-taylor-swift-ticket-crisis-eras-tour-1235435673/
shows: 52
tickets: 2,000,000
with-code: 1,500,000
requests: 3,500,000,000
# Robots included, said Live Nation's chairman on the same day:
# https://www.businessinsider.com/ticketmaster-14-million-people-tried-buy-taylor-swift-presale-tickets-2022-11
visitors: 14,000,000

# Everything below is assumed.
day: 12h

# At this scale three nodes and the whole crowd take about half of two cores. At 25 they take nearly all, and the rooms
# slow down. Lower it on a larger machine.
scale: 50
speed: 15
duration: 90m

# Everybody with a code comes, most of them before the draw. Each code is used on one device.
arrivals-at-open: 0.9
peak: 15m
tail: 0.01
devices: 0
most-places: 6

# The rooms draw their order, and then call all people within this time.
room-opens-after: 15m
admit-within: 45m

# Most holds are bought. The others are released, or lapse after eight minutes.
hold-ttl: 480
first-bought: 0.72
first-released: 0.10
later-bought: 0.72
later-released: 0.10

# The worst moment: the lines are longest, and the first people are holding and paying.
kill-leader-at: 20m
