package pass

// Deprecated: use KindVisitor.
const KindToken = KindVisitor

// Deprecated: use ActivationMillis.
const Ripening = ActivationMillis

// Deprecated: use ErrOtherBuyer.
var ErrBorrowed = ErrOtherBuyer

// Deprecated: use ErrOtherEvent.
var ErrForeign = ErrOtherEvent

// Deprecated: use ErrBadSignature.
var ErrForged = ErrBadSignature

// Deprecated: use Token.
type Paper = Token

// Belongs calls CheckBuyer.
//
// Deprecated: use CheckBuyer.
func (p *Token) Belongs(buyer uint64) error { return p.CheckBuyer(buyer) }
