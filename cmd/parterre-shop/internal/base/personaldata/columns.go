package personaldata

import "time"

const day = 24 * time.Hour

// The lifetimes. docs/reference/rules/shop-personal-data.md names them, too.
const (
	// Briefly is for the data of people who never got what they asked for, and for data that has served its purpose.
	Briefly = 30 * day
	// MoveDraft is for a file of another system, from the last step of its import.
	MoveDraft = time.Hour
	// BankDraft is for a bank's file that waits until staff have named its columns.
	BankDraft    = time.Hour
	greeting     = 90 * day // the buyer's mail has the sheet for good
	openTransfer = 365 * day
	longSale     = 365 * day
	erasureFile  = 365 * day // it must outlast the backups that have the person
	note         = 2 * 365 * day
	record       = 3 * 365 * day
	books        = 11 * 366 * day // they must be kept for ten years after the end of their year
)

// data is what a table knows about people, and when that goes.
type data struct {
	table, key string
	columns    string // with spaces between them
	remove     string // the beginning of the statement that removes the data
	whose      string // the condition for the rows of a person: $1 is the hash of the mail address
	expired    string // the condition for the rows that are too old: $2 is the time that lies lasts before now
	lasts      time.Duration
	// texts selects key and column of a text that may tell of anybody.
	texts string
}

const (
	never  = `false`
	byMail = `mail_hash = $1`
	bought = `purchase in (select purchase from people where mail_hash = $1)`
	staff  = ` in (select person from staff_people where mail_hash = $1)`
	unsold = `exists (select 1 from purchases p
		where p.purchase = own.purchase and p.step = 'failed' and p.sold_at = 0 and p.created < $2
		and p.reserved_until < $2)`
	recentBuyer = `select 1 from people b cross join purchases p where p.purchase = b.purchase and p.created >= $2 and `

	byMailbox = `mailbox = $1` // here $1 is the hash of the address's narrow mailbox
)

// removable lists the data that is erased or expires. An entry comes before those through which its rows are found.
var removable = []data{
	{
		table: "notices", key: "notice", columns: "notice subscriber", remove: `delete from notices`,
		whose:   `subscriber in (select subscriber from subscribers where address_hash = $1)`,
		expired: `due is null and created < $2`, lasts: Briefly,
	},
	{ // all subscriptions of a device go if it follows an order. Package notices deletes those of events that are over
		table: "subscribers", key: "subscriber", columns: "subscriber address address_hash origin",
		remove: `delete from subscribers`,
		whose: `address_hash in (select address_hash from subscribers where address_hash = $1
			union select address_hash from subscribers where purchase != '' and ` + bought + `)`,
		expired: `(confirmed = 0 or topic = 'turn') and created < $2`, lasts: Briefly,
	},
	{
		table: "sent_forms", key: "form", columns: "form origin", remove: `delete from sent_forms`,
		whose: never, expired: `created < $2`, lasts: time.Hour,
	},
	{
		table: "entry_mails", key: "mail", columns: "entry", remove: `delete from entry_mails`,
		whose: never, expired: `due is null and created < $2`, lasts: day,
	},
	{ // package ballot deletes the confirmed ones briefly after its last date
		table: "entries", key: "entry",
		columns: "entry name address mail_hash mailbox wide_mailbox domain name_hash origin aside_by",
		remove:  `delete from entries`, whose: byMail, expired: `number = 0 and mailed < $2`, lasts: Briefly,
	},
	{
		table: "consents", key: "mail_hash", columns: "mail_hash asked given ended", remove: `delete from consents`,
		whose: byMail, expired: `given = 0 and ended = 0 and asked < $2`, lasts: Briefly,
	},
	{
		table: "letter_mails", key: "mail", columns: "mail mail_hash", remove: `delete from letter_mails`,
		whose: byMail, expired: never,
	},
	{
		table: "room_invitations", key: "guest", columns: "guest mail mail_hash", remove: `delete from room_invitations`,
		whose: byMail, expired: `created < $2`, lasts: Briefly,
	},
	{ // members
		table: "codes", key: "code", columns: "code mail mail_hash", remove: `delete from codes`,
		whose: byMail, expired: never,
	},
	{
		table: "refused_addresses", key: "address", columns: "address mail_hash answer",
		remove: `delete from refused_addresses`, whose: byMail, expired: `at < $2`, lasts: Briefly,
	},
	{ // ExpireAnswers deletes them briefly after their event
		table: "answers", key: "purchase", columns: "answers", remove: `delete from answers`,
		whose: bought, expired: never,
	},
	{
		table: "greetings", key: "greeting", columns: "words", remove: `delete from greetings as own`,
		whose:   `exists (select 1 from purchases where ` + bought + ` and lines like '%"' || own.greeting || '"%')`,
		expired: `created < $2`, lasts: greeting,
	},
	{ // the note about a ticket that staff have passed on is with the giver's order
		table: "staff_actions", key: "action", columns: "why", remove: `update staff_actions as own set why = ''`,
		whose: `(` + bought + ` or what like 'Passed on:%'
			and purchase in (select payer from purchases where ` + bought + `))`,
		expired: `length(why) > 0 and at < $2`, lasts: note,
		texts: `select action, why from staff_actions where length(why) > 0`,
	},
	{
		table: "staff_actions", key: "action", columns: "why", remove: `update staff_actions as own set why = ''`,
		whose: never, expired: `length(why) > 0 and at < $2 and ` + unsold, lasts: Briefly,
	},
	{ // the note is the only record of what became of a payment that has no purchase
		table: "money_cases", key: "id", columns: "note", remove: `update money_cases set note = null`,
		whose: never, expired: `note is not null and settled_at < $2`, lasts: books,
		texts: `select id, note from money_cases where note is not null`,
	},
	{ // the payer of a bank transfer, or a note in a till's cash book
		table: "payments", key: "payment", columns: "about", remove: `update payments set about = null`,
		whose: bought, expired: never,
		texts: `select payment, about from payments where purchase = '' and about is not null`,
	},
	{ // the transfer stays open with its day and its sum, by which staff find it in the bank's statement
		table: "transfers", key: "transfer", columns: "about", remove: `update transfers set about = null`,
		whose: never, expired: `about is not null and at < $2`, lasts: openTransfer,
		texts: `select transfer, about from transfers where state = 'open' and about is not null`,
	},
	{ // a payment's name is bank/TRANSFER/0
		table: "sightings", key: "sighting", columns: "words", remove: `update sightings set words = null`,
		whose: `transfer in (select substr(rtrim(rtrim(payment, '0123456789'), '/'), 6) from payments where ` + bought + `
			union select transfer from transfer_purchases where ` + bought + `)`,
		expired: `words is not null and at < $2`, lasts: openTransfer,
	},
	{ // it has payers and their texts, and any of them may tell of a buyer
		table: "bank_reports", key: "report", columns: "lines", remove: `delete from bank_reports`,
		whose: `exists (select 1 from people where ` + byMail + `)`, expired: `at < $2`, lasts: Briefly,
	},
	{ // any of these files may tell of a buyer
		table: "bank_drafts", key: "draft", columns: "content tried", remove: `delete from bank_drafts`,
		whose: `exists (select 1 from people where ` + byMail + `)`, expired: `at < $2`, lasts: BankDraft,
	},
	{ // any of these files may tell of a buyer or a customer
		table: "move_drafts", key: "draft", columns: "state", remove: `delete from move_drafts`,
		whose:   `exists (select 1 from people where ` + byMail + ` union all select 1 from customers where ` + byMail + `)`,
		expired: `at < $2`, lasts: MoveDraft,
	},
	{ // the rules against fraud need them for minutes
		table: "purchases", key: "purchase", columns: "origin card",
		remove: `update purchases set origin = '', card = ''`, whose: bought,
		expired: `(origin != '' or card != '') and created < $2`, lasts: Briefly,
	},
	{ // a limit for each person needs them while its event is on sale. They also go with their row of people
		table: "counted_as", key: "purchase", columns: "mailbox wide_mailbox card", remove: `delete from counted_as`,
		whose: byMailbox, expired: `at < $2`, lasts: longSale,
	},
	{ // a transfer may come back, so the account outlasts its refund, whose case may be deleted once it is paid
		table: "refund_accounts", key: "purchase", columns: "account", remove: `delete from refund_accounts as own`,
		whose: bought, lasts: Briefly,
		expired: `created < $2 and not exists (select 1 from money_cases c
			where c.purchase = own.purchase and (c.settled_at = 0 or c.settled_at >= $2))
			and not exists (select 1 from payments m where m.purchase = own.purchase and m.amount < 0 and m.at >= $2)`,
	},
	{
		table: "people", key: "purchase", columns: "name mail mail_hash mailbox wide_mailbox address customer old_number",
		remove: `delete from people as own`, whose: byMail, lasts: Briefly,
		expired: unsold + ` and not exists (select 1 from money_cases c
			where c.purchase = own.purchase and c.settled_at = 0)`,
	},
	{
		table: "customers", key: "customer", columns: "note",
		remove: `update customers set note = null, imported = '', version = version + 1`, whose: byMail, expired: never,
		texts: `select customer, note from customers where note is not null`,
	},
	{
		table: "customers", key: "customer", columns: "customer details mail_hash", remove: `delete from customers as own`,
		whose: byMail, lasts: record,
		expired: `edited < $2
			and not exists (select 1 from consents c where c.mail_hash = own.mail_hash and c.given > c.ended)
			and not exists (` + recentBuyer + `b.customer = own.customer)
			and not exists (` + recentBuyer + `b.mail_hash = own.mail_hash)
			and not exists (select 1 ` + indebtedBuyer + `b.customer = own.customer)
			and not exists (select 1 ` + indebtedBuyer + `b.mail_hash = own.mail_hash)`,
	},
	{
		table: "staff_sessions", key: "session", columns: "token person", remove: `delete from staff_sessions`,
		whose: `person` + staff, expired: `until < $2`,
	},
	{
		table: "stewards", key: "secret", columns: "name manager lender", remove: `delete from stewards`,
		whose: `manager` + staff, expired: `until < $2`,
	},
	{
		table: "staff_links", key: "link", columns: "person sender content", remove: `delete from staff_links`,
		whose: `person` + staff + ` or sender` + staff, expired: `until < $2 and created < $2`, lasts: day,
	},
	{
		table: "staff_passkeys", key: "passkey", columns: "passkey person content", remove: `delete from staff_passkeys`,
		whose: `person` + staff, expired: never,
	},
	{
		table: "audit_mails", key: "mail", columns: "recipient content", remove: `delete from audit_mails`,
		whose:   `recipient` + staff + ` or entry in (select entry from audit_entries where person` + staff + `)`,
		expired: `created < $2`, lasts: Briefly,
	},
	{
		table: "audit_entries", key: "entry", columns: "who person lines", remove: `delete from audit_entries`,
		whose: `person` + staff, expired: `created < $2`, lasts: note,
	},
	{ // the books say who has acted, so a removed person's name lasts as long
		table: "staff_people", key: "person", columns: "person name mail mail_hash secret seen seen_by",
		remove: `delete from staff_people`, whose: byMail, expired: `removed > 0 and removed < $2`, lasts: books,
	},
}

// Elsewhere names the columns with data about people that this package does not remove, by what becomes of them.
var Elsewhere = map[string]string{
	"they are deleted with the name that they find":          "name_words.word holder_words.word customer_words.word",
	"the door needs them until their event ends":             "brought_codes.hash brought_codes.code",
	"they are emptied when the customer's record is deleted": "regular_seats.customer",
	"they are deleted with their draft":                      "move_parts.content",
	"invoices must be kept for ten years":                    "invoices.address",
	"the books say who of the staff has acted": "staff_actions.who payments.who money_cases.settled_by codes.who " +
		"letters.who card_actions.who",
	"other sellers put them into the cluster, and erase them there": "orders.buyer orders.reference " +
		"order_metadata.value changes.body",
}
