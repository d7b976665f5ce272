package trace

// Deprecated: use FateExpired.
const FateLapsed = FateExpired
