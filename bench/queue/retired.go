package queue

// Deprecated: use Expired.
const Lapsed = Expired
