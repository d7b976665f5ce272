package main

import (
	"path"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// Each name is also a label of the shop, or a label with its value, so a page that translated it would lack it.
func TestUsersWordsAreNeverTranslated(t *testing.T) {
	const (
		key, about                      = "festival", "/staff/events/festival"
		event, show, category, area     = "Download Festival", "Seat Of Power", "Floor", "Total"
		kind, allotment, code, till     = "standing", "refund", "Bought", "Day"
		question, answer, note, visitor = "Takings", "Came", "Tickets made", "Held %s %d"
		title                           = "Settlement"
	)
	h := openHouse(t, func(*config) {})
	_, err := h.core.PutChart(t.Context(), "field", client.Drawing(`{"categories": [{"key": "1", "name": "`+category+`"}],
		"areas": [{"key": "`+area+`", "category": "1", "capacity": 6}]}`))
	succeeds(t, err)
	for key, name := range map[string]string{key: event, "drama": show} {
		h.putEvent(t, key, func(s *client.Settings) {
			s.Name, s.Chart, s.TicketTypes = &name, "field", []client.TicketType{{Key: kind}}
		})
	}
	_, err = h.core.PutAllotment(t.Context(), key, allotment, client.AllotmentRequest{Add: &client.AllottedPlaces{
		Selection: client.Selection{Areas: []client.AreaQuantity{{Area: area, Quantity: 6}}},
	}})
	succeeds(t, err)
	o := h.olga
	o.open(about + "/page")
	o.fill("Title", title)
	o.press("Save the page")
	h.makeCode(key, code, "Percent off", "20")
	o.open(about + "/questions")
	o.fill("Question in English", question)
	o.press("Save the question")
	o.isTill(till)
	sell := func(at string) (order string) {
		o.open(at)
		o.picks("2*" + area)
		order = "/staff/orders/" + o.tillState("cart")
		o.fill("Name", visitor)
		o.press("Cash")
		return order
	}
	sell("/staff/events/drama/sell")
	order := sell(about + "/sell?show=" + allotment)
	o.open(order)
	o.sees(question)
	o.fill(area, "")
	o.fill("Why", note)
	o.press("Refund")
	o.press("Yes, refund")
	o.open(order + "/answers")
	o.fill(question, answer)
	o.use(o.all(isA("button"))[len(o.all(isA("button")))-1])
	_, err = h.db.Exec(`insert into staff_actions (action, purchase, at, who, what, why) values ('old', $1, $2, '', $3, '')`,
		path.Base(order), time.Now().UnixMilli(), "Passed on: "+category) // as releases stored it
	succeeds(t, err)
	h.becomes(t, 1, `select coalesce(sum(tickets_returned), 0) from sales`)

	const reports = "/staff/reports/"
	cell := func(name string) string { return "<td>" + name + "</td>" }
	head := func(name string) string { return ">" + name + "</th>" }
	for lang, own := range map[string]struct{ takings, fees, refund, passed, mark string }{
		"Deutsch":  {"Umsatz", "Bestellgebühren", "Erstattung: ", "Übertragen: ", "Gebühren sind"},
		"Français": {"Recettes", "Frais de commande", "Remboursement\u00a0: ", "Transfert\u00a0: ", "Les frais"},
	} {
		o.open("/staff/")
		o.press(lang)
		pivot := func(rows, columns string) string {
			return reports + "pivot?sum=takings&events=" + key + "&rows=" + rows + "&columns=" + columns
		}
		for page, texts := range map[string][]string{
			"/staff/":             {event, show},
			about:                 {event, category},
			about + "/page":       {`value="` + title + `"`},
			about + "/prices":     {category, kind},
			about + "/allotments": {allotment},
			about + "/codes":      {code},
			about + "/questions":  {"<strong>" + question + "</strong>"},
			order: {
				event, visitor, question, answer, own.refund + area + ". " + note, own.passed + category,
			},
			reports + "settlement": {
				"<td>" + event + ", ", "<td>" + show + ", ", head(own.takings), own.mark,
			},
			reports + "settlement?events=" + key:  {cell(category), cell(kind), cell(own.fees)},
			reports + "refunds":                   {"<td>" + event + ", "},
			reports + "allotments":                {"<td>" + event + ", ", cell(allotment)},
			reports + "payments":                  {cell(till)},
			reports + "pivot?rows=event&sum=sold": {">" + event + "</text>", ">" + show + "</text>"},
			pivot("type", "category"):             {cell(kind), head(category), head(own.fees)},
			pivot("category", "allotment"):        {cell(category), head(allotment), ">" + category + "</text>"},
			reports + "settlement?as=csv&events=" + key: {
				"Category,Ticket type,", "\nFees for orders,(none),", "\nFloor,standing,",
			},
		} {
			o.open(page)
			o.says(texts...)
		}
	}
}
