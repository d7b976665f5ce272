package personaldata

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// queue has the columns of package jobs.
const queue = "step due busy version tries round created "

// harmless are the columns that tell of nobody once the listed data is gone.
var harmless = map[string]string{
	"account_numbers":  "one numbers",
	"admissions":       "event order_id ticket gate at left_at",
	"analytics":        queue + "message service event sale",
	"answers":          "purchase event ticket",
	"bank_days":        "account day",
	"bank_drafts":      "draft at",
	"bank_layouts":     "layout at columns",
	"bank_reports":     "report at",
	"brought_codes":    "event order_id ticket added_by",
	"room_invitations": queue + "event room_round language closed",
	"cancelled_events": queue + "event last_order last_purchase since",
	"changes":          "event account revision type at metadata_of moves_admissions",
	"settings":         "name value secret version",
	"closed_clocks":    "until ahead next_day",
	"closed_events":    "event until day",
	"codes": queue + "kind name batch typed scope types allotments percent amount balance currency uses per_buyer " +
		"ended_why successor first_code losses imported for_till " +
		"alike per_order used bank purchase ticket language since until",
	"events": "event revision chart name starts_at currency state partition_number " +
		"changes_revision listed_at counted webhooks_revision created_at prune_until",
	"coins":          "currency coin",
	"consents":       "given_by ended_by",
	"customers":      "imported version edited",
	"customer_words": "customer",
	"hall_changes":   "event plan",
	"holder_words":   "purchase event ticket",
	"greetings":      "greeting created",
	"invoice_logos":  "logo picture",
	"invoice_series": "series issued",
	"invoices": "number reference purchase at currency bill to_pay pay_until account printed facts taxes " +
		"unrecorded restored",
	"letter_mails":   queue + "letter",
	"letters":        "letter created readers event subject body language",
	"mails":          queue + "mail purchase template news waits_for closed",
	"move_additions": "added_by purchase has_name has_mail has_record",
	"move_drafts":    "draft at format",
	"move_imports":   "name at kind file_rows",
	"move_parts":     "draft part",
	"money_cases":    "id kind purchase event payment amount currency detail since settled_at",
	"name_words":     "purchase",
	"noted_tickets":  "ticket at",
	"notices":        queue + "event template purchase closed",
	"order_metadata": "event order_id ticket name",
	"orders":         "event account order_id state confirmed_at fees counted",
	"exchanges":      "purchase place event order_id version tickets prices fees at names evenings",
	"payments":       "payment purchase at means amount currency till corrects closing booked rounding source blocked",
	"sent_forms":     "created",
	"counted_as":     "purchase at",
	"people":         "purchase indexed",
	"pictures":       "picture scope place width height small medium jpeg",
	"positions":      "partition_number position complete_until",
	"postings":       "subject entry kind debit credit event rate currency amount vat at",
	"purchases": queue + "worth credit swapped recorded doubted lost listed imported " +
		"purchase stale event request language places hold extras payer pay_until payment " +
		"payment_url currency amount captured refunded sold_at reason cancelling accepted called_off bill fees_kept season asked_at " +
		"unfunded owed charged_back marks told outstanding code code_uses code_limit discount gift_card billing edit " +
		"corrections edition reissued old_codes provider code_tickets borrowed lender due_for cart_event " +
		"lines dates refused joined choices method refund_until reserved_until reserved_for",
	"kept_at_paypal": "purchase",
	"regular_seats": "id subscription seat ticket_type season_type events purchase line sold_seat seat_at imported " +
		"ended replaced_by",
	"dropped_tickets":        "event order_id ticket",
	"imported_exchanges":     "purchase event earlier",
	"unstored_subscriptions": "purchase",
	"refund_accounts":        "purchase edition created",
	"provider_readings":      "provider newest at knows_paypal",
	"refused_addresses":      "at for_good of_text",
	"retired_charts":         "drawing document",
	"retired_events":         "event time_zone chart drawing",
	"rewinds":                "event number first_revision last_revision",
	"risk_checks":            "purchase at decision rule facts",
	"sales_totals": "event quarter category ticket_type allotment begins tickets_sold prices fees tickets_returned " +
		"prices_returned fees_returned",
	"schema_version":      "one version",
	"subscriptions":       "subscription name events percent on_sale",
	"shop":                "one name invoices account closed_until books_opened opening fingerprints recovering backed_up",
	"shop_schema_version": "one version",
	"shows": "scope colour picture terms sponsor zone minutes percent date_of kind texts place age questions " +
		"reason returns_until allotments keep is_elapsed bound known_payers till_paper",
	"sightings":      "sighting transfer at marks",
	"staff_actions":  "action purchase at what what_parts",
	"staff_links":    queue + "link kind guesses daily_guesses until",
	"card_actions":   "action card at what name",
	"audit_entries":  "entry created subject proof",
	"audit_mails":    queue + "mail entry",
	"staff_passkeys": "created used",
	"staff_people":   "invited removed",
	"staff_sessions": "session until is_first_run proof",
	"stewards":       "secret is_code event since until",
	"subscribers": "topic event purchase language created confirmed told room_round lane place quantity category offer " +
		"wheelchairs accepts rank entry unsent",
	"ballots": queue + "ballot opens closes draws offer_hours members_only count closed_at beacon_round " +
		"earlier_rounds signature lined ranks_told",
	"ballot_dates": "event ballot begins cancelled told",
	"entries": "ballot number state dates quantity category language created mailed offer aside_for aside_at " +
		"paid refusals",
	"erasures":    "erasure",
	"entry_mails": queue + "mail template event",
	"set_aside":   "ballot number",
	"tickets": "event order_id ticket kind place category price sold_at cancelled_at ticket_type fees cancelled_why " +
		"counted allotment resold",
	"till_counts":        "till currency counted",
	"transfers":          "transfer at amount currency format name state reason otherwise",
	"transfer_purchases": "transfer purchase",
	"vat_rates":          "scope category rate",
	"watched_events": queue + "event stale cancelled starts_at hall differs_at reminded public_start previous_start " +
		"keeps sold_out_at kept ballot reached renamed_hall",
	"webhook_endpoints": "endpoint failing_since off_at off_reason wait_until",
	"webhook_positions": "endpoint event revision failures retry_at unsent may_overtake rewind",
}

func TestEveryColumnIsPersonalOrHarmless(t *testing.T) {
	isPersonal := map[string]bool{}
	for _, d := range removable {
		for column := range strings.FieldsSeq(d.columns) {
			isPersonal[d.table+"."+column] = true
		}
		if d.whose == never && d.expired == never {
			t.Errorf("%s of %s is never removed", d.columns, d.table)
		}
	}
	for _, columns := range Elsewhere {
		for column := range strings.FieldsSeq(columns) {
			isPersonal[column] = true
		}
	}
	for table, columns := range harmless {
		for column := range strings.FieldsSeq(columns) {
			if isPersonal[table+"."+column] {
				t.Errorf("%s.%s is on both lists", table, column)
			}
			isPersonal[table+"."+column] = false
		}
	}
	columns, err := storetest.Open(t, storetest.File(t)).Texts(t.Context(),
		`select m.name || '.' || c.name from sqlite_master m, pragma_table_info(m.name) c where m.type = 'table'`)
	if err != nil {
		t.Fatal(err)
	}
	for _, column := range columns {
		if _, isListed := isPersonal[column]; !isListed {
			t.Errorf("%s is new: add it to removable if it may tell of a person, and else to harmless", column)
		}
		delete(isPersonal, column)
	}
	for column := range isPersonal {
		t.Errorf("%s is listed, and does not exist", column)
	}
}
