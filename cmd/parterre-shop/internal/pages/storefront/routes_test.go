package storefront

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/pastedlist"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/visittest"
)

func TestTheFormsOfTheLargestOrderFitTheirRoutes(t *testing.T) {
	routes := AllRoutes(&site.Server{})
	const places = seatmap.MaxPlacesPerHold
	tickets, answers, cart := []string{}, url.Values{}, url.Values{"name": {strings.Repeat("名", site.MaxName)}}
	for i := range command.MaxGroupPlaces { // of a season
		tickets = append(tickets, fmt.Sprint(seatmap.ID{}, "-", i+1))
		for q := range question.MaxQuestions {
			answers.Set(fmt.Sprintf("school:first-night/%s/question-%d", tickets[i], q), "Вегетарианское")
		}
	}
	for i := range places {
		cart.Set("type:"+visittest.LongLabel(i), "teacher>student")
	}
	list := "Name\tRemark\n" + strings.Repeat("Anna Muster\t"+strings.Repeat("a remark ", 50)+"\r\n", places)
	if names, err := pastedlist.Names(list, places); err != nil || len(names.Values) != places {
		t.Fatalf("the list is not read: %v", err)
	}
	visittest.Arrives(t, routes, "POST /o/{link}/checkout", cart)
	visittest.Arrives(t, routes, "POST /o/{link}/answers", answers)
	visittest.Arrives(t, routes, "POST /o/{link}/answers", url.Values{"names/school:first-night": {list}})
	visittest.Arrives(t, routes, "POST /o/{link}/return", url.Values{"ticket": tickets})
	ticked := url.Values{"ticket": tickets[:places]}
	visittest.Arrives(t, routes, "GET /o/{link}/return", ticked)
	visittest.Arrives(t, routes, "GET /o/{link}/pass", ticked)
	visittest.Arrives(t, routes, "GET /language/{lang}", url.Values{"to": {"/o/link/return?" + ticked.Encode()}})
}
