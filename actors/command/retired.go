package command

// Deprecated: use MaxBestAvailableKeys.
const MaxWishKeys = MaxBestAvailableKeys
