package peerport

// Deprecated: use Authorizer.
type Door = Authorizer
