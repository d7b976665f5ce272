package staff

import "github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"

// The fields that several forms have.
const (
	addressFields   = " to_name to_extra to_street to_postcode to_town to_country "
	sellerFields    = addressFields + " vat_number tax_number "
	recipientFields = addressFields + " to_vat_number to_order_number "
	customerFields  = " name mail language why minutes "
	codeFields      = "id name for percent amount type allotment bank uses per_buyer since until per_order count"
	oldSaleFields   = " id places type:* quantity category pay ?show " + customerFields
)

// offers has the fields of each form. Its handler gets no others. A test in floors compares them with the templates.
var offers = form.Offers{
	// Signing in, and team
	"POST /staff/sign-in":         "key to",
	"POST /staff/sign-in/mail":    "mail to",
	"POST /staff/sign-in/code":    "mail code to",
	"POST /staff/sign-in/passkey": "state answer to",
	"POST /staff/link/{token}":    "name mail",
	"POST /staff/people/new/{$}":  "name mail role",
	"POST /staff/people/{person}": "version name role",
	"POST /staff/passkeys":        "name state answer",
	"POST /staff/passkeys/remove": "passkey",

	// Events
	"POST /staff/new-event": `name starts_at ends_at zone chart hall rows seats aisles standing drawing kind stock group
		price currency state kept_drawing kept_note look look_*`,
	"POST /staff/events/{event}/prices": `version type price:* whom only fee:order fee:ticket per_order per_person bound
		was_bound known_payers had_known_payers later`,
	"POST /staff/events/{event}/touts": "version per_person bound was_bound known_payers had_known_payers later",
	"POST /staff/events/{event}/allotments": `version do name seats tables rows section area:* accessible opens_at
		releases_at later`,
	"POST /staff/events/{event}/allotments/{allotment}/open": "version later",
	"POST /staff/events/{event}/times": `version name starts_at ends_at doors_open_at sale_opens_at sale_closes_at
		returns_until zone later reason:*`,
	"POST /staff/events/{event}/room/delete": "version",
	"POST /staff/events/{event}/room":        "version mode opens_at max_inside admit_per_minute join max_per_address",

	"POST /staff/events/{event}/room/release":      "version draws_at allotment",
	"POST /staff/events/{event}/room/release/next": "release",

	"POST /staff/events/{event}/share":      "version percent",
	"POST /staff/events/{event}/cancel":     "version digest reason:*",
	"POST /staff/events/{event}/dates":      "days weekday at until",
	"POST /staff/events/{event}/dates/sell": "version",
	"POST /staff/events/{event}/copy":       "name starts_at",
	"POST /staff/events/{event}/hall":       "version do chart seats tables rows capacity:* price:* later accept_loss same_venue",
	"POST /staff/events/{event}/hall/step":  "do end listed:* seat:*",

	// Settings
	"POST /staff/organisation": "version name time-zone contact imprint" + sellerFields,
	"POST /staff/legal":        "version terms_* privacy_* access_* directions_*",
	"POST /staff/branding":     "version logo no_logo colour embed-in",
	"POST /staff/payments":     "version payments stripe-key",
	"POST /staff/email":        "version mail-host mail-user mail-password mail-from to",
	"POST /staff/returns":      "version returns hours",
	"POST /staff/attachments":  "version attachments",
	"POST /staff/paper":        "version ?for colour picture remove terms sponsor till_paper step vat:*",
	"POST /staff/rounding":     "version coin:*",
	"POST /staff/events/{event}/page": `version title:* line:* text:* cast:* spoken:* note:* first remove pictures place
		street postcode town country away minutes age`,
	"POST /staff/events/{event}/questions": "version do question kind for label_* choices_* required gate",

	// Moving in
	"POST /staff/move":              "kind file",
	"POST /staff/move/out":          "kind",
	"POST /staff/move/back":         "import",
	"POST /staff/move/file/columns": "?draft ?round column:* keep:* answer:* until unchanged",
	"POST /staff/move/file/import":  "?draft ?round proof further",
	"POST /staff/move/file/next":    "?draft",
	"POST /staff/move/file/delete":  "?draft",

	// Orders
	"POST /staff/orders/{purchase}": `version id do ticket why new_name new_mail mail
		date whole with offered plan way digest force ends regular seat:* type:*`,
	"POST /staff/orders":                          "text event ?list",
	"POST /staff/orders/{purchase}/answers":       "*", // the order's own questions name the fields that are read
	"POST /staff/orders/{purchase}/invoice":       recipientFields,
	"POST /staff/orders/{purchase}/recipient":     "version" + recipientFields,
	"POST /staff/orders/{purchase}/seats/{event}": "seat:* regular why ?show",
	"POST /staff/orders/{purchase}/money":         "id do case amount cash means outstanding due",

	// Customers
	"POST /staff/customers":            "text",
	"POST /staff/customers/{customer}": "version order name mail phone address note number",

	// Money
	"POST /staff/till/name":    "till waives",
	"POST /staff/till/cash":    "id drawer currency do amount note",
	"POST /staff/till/close":   "id drawer currency expected counted",
	"POST /staff/till/swap":    "?payment",
	"POST /staff/money":        "do case amount cash means note",
	"POST /staff/bank":         "file ?change",
	"POST /staff/bank/columns": "version ?draft ?do column* direction* state* phrase* unsigned order decimal",
	"POST /staff/bank/forget":  "?layout",
	"POST /staff/bank/book":    "?transfer ?unwarned invoices",
	"POST /staff/bank/aside":   "transfer",
	"POST /staff/account":      "version iban holder exemption footer logo no_logo prefix first" + sellerFields,

	// The till, and its forms in releases up to 0.3.0
	"POST /staff/sell": `cart last instead exchanged date view find show tendered ask id seen sum cash places pick press
		customer seek search renew reserve phone until take tick split release
		refund text join drop waive waive_surcharge no_code no_card open pay codes` + customerFields + recipientFields,
	"POST /staff/events/{event}/sell":                oldSaleFields,
	"POST /staff/orders/{purchase}/exchange/{event}": "?ticket" + oldSaleFields,
	"POST /staff/orders/{purchase}/pay":              "?pay sum given card codes" + customerFields + addressFields,

	// Check-in
	"POST /staff/gate/{event}":          "id gate code out confirmed",
	"POST /staff/gate/{event}/tickets":  "wanted gate",
	"POST /staff/gate/{event}/stewards": "do phone",
	"POST /staff/steward/{code}":        "name",

	// Audience
	"POST /staff/codes":                           codeFields,
	"POST /staff/events/{event}/codes":            codeFields,
	"POST /staff/codes/{batch}":                   "version do uses",
	"POST /staff/gift-cards":                      "code",
	"POST /staff/gift-cards/{card}":               "why",
	"POST /staff/gift-cards/new":                  "id amount currency",
	"POST /staff/letters":                         "id do to event subject body mail",
	"POST /staff/members":                         "do preview addresses since until",
	"POST /staff/subscriptions":                   "version ?edit do name percent anew date",
	"POST /staff/subscribers/seat":                "?id ?next do seat",
	"POST /staff/renewal":                         "group next until",
	"POST /staff/events/{event}/room/invitations": "preview addresses to",
	"POST /staff/events/{event}/waiting":          "version keep all",
	"POST /staff/events/{event}/ballot":           "version opens closes draws offer_hours members_only",
	"POST /staff/events/{event}/ballot/aside":     "group",
	"POST /staff/events/{event}/ballot/restore":   "group number",
	"POST /staff/events/{event}/ballot/signature": "signature",
	"POST /staff/events/{event}/line":             "mail",
	"POST /staff/events/{event}/line/remove":      "person",

	// Figures
	"POST /staff/events/{event}/state": "version state",
	"POST /staff/reports/books":        "version numbers account part number",
	"POST /staff/reports/books/close":  "until",
}
