package journal

// The assets. The accountant matches Bank, Terminal, Payouts and Safe with the real statements.
const (
	Buyers        = "buyers" // below 0 = owed to buyers
	Provider      = "provider"
	Payouts       = "payouts"
	ProviderOther = "provider_other"
	PayPal        = "paypal" // payments through the provider whose money stays at PayPal
	Bank          = "bank"
	Terminal      = "terminal"
	Cash          = "cash" // by till
	Safe          = "safe"
	Moved         = "moved"    // from one purchase to another; it adds up to 0
	OldTill       = "old_till" // cash or card: earlier versions did not ask
)

// The liabilities.
const (
	GiftCards = "gift_cards"
	VAT       = "vat" // no row names it: it is the sum of the column vat
)

// Opening is the counterpart of the orders and gift cards that were imported from another system.
const Opening = "opening"

// The income.
const (
	Tickets   = "tickets" // with extras
	Fees      = "fees"
	Donations = "donations"
	Unclaimed = "unclaimed"
)

// The expenses.
const (
	ProviderFees    = "provider_fees"
	ChargeBacks     = "charge_backs"
	WrittenOff      = "written_off"
	GiftsGiven      = "gifts_given"
	TillDifferences = "till_differences"
	CashRounding    = "cash_rounding"
)

// The kinds of postings, with their debit and credit accounts. The kind of a row of payments is its means.
const (
	KindSale       = "sale"        // Buyers / Tickets, Fees, Donations or GiftCards
	KindPayment    = "payment"     // Provider / Buyers
	KindRefund     = "refund"      // Buyers / Provider
	KindChargeBack = "charge_back" // Buyers / Provider
	KindLoss       = "loss"        // ChargeBacks / Buyers
	KindWaiver     = "waiver"      // WrittenOff / Buyers, or Buyers / Unclaimed
	KindGiven      = "given"       // GiftsGiven / GiftCards
	KindImported   = "imported"    // Opening / GiftCards, or the reversal of a sale against Opening
	KindBlocked    = "blocked"     // GiftCards / Unclaimed
	KindFee        = "fee"         // ProviderFees / Provider
	KindPayout     = "payout"      // Payouts / Provider
	KindRounding   = "rounding"    // Cash / CashRounding, beside a payment of cash
	KindOther      = "other"       // ProviderOther or PayPal / Provider
)

// The beginnings of the subjects that are no purchase.
const (
	OfCard     = "card/"
	OfImport   = "opening/" // and a purchase
	OfProvider = "provider/"
)
