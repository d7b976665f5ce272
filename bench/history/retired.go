package history

// Deprecated: use KindBestAvailable.
const KindWish = KindBestAvailable

// Deprecated: use StateExpired.
const StateLapsed = StateExpired
