package buying

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

var signedID = regexp.MustCompile(`name="id" value="([^"]+)"`)

func TestAGiftCardHasTheBuyersAmountAndGreeting(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.SellGiftCards(t)
	const greeting, greetings = "Dear <Zoë>,\nenjoy it!", `select count(*) from greetings`
	const shown = "Dear &lt;Zoë&gt;,\nenjoy it!"

	e2e.NewBuyer(t).Get(h.Shop).Sees("from " + e2e.Francs("10.00"))

	t.Run("a refusal names its field, and keeps the other", func(t *testing.T) {
		for says, wrong := range map[string][]url.Values{
			"Please enter an amount from CHF 10.00 to CHF 500.00": {
				e2e.Present("9.99", greeting), e2e.Present("500.01", greeting), e2e.Present("", greeting),
				e2e.Present("-20", greeting),
				e2e.Present("20 EUR", greeting),
			},
			"room for 300 characters": {
				e2e.Present("70", strings.Repeat("a", 301)), e2e.Present("70", strings.Repeat("a\n", 9)),
			},
			"We cannot print": {e2e.Present("70", "\U0010FFFD")},
		} {
			for _, fields := range wrong {
				b := e2e.NewBuyer(t).Get(h.Shop + "/e/gifts")
				fields.Set("id", signedID.FindStringSubmatch(b.Page)[1])
				answer, err := b.HTTP.PostForm(b.At.String(), fields)
				if err != nil || answer.StatusCode != http.StatusUnprocessableEntity {
					t.Fatal(fields, answer, err)
				}
				answer.StatusCode = http.StatusOK
				b.Take(answer, nil)
				e2e.HasAll(t, fields.Encode(), b.Page, says, `name="amount" value="`+fields.Get("amount")+`"`)
				if fields.Get("greeting") == greeting {
					b.Says(shown)
				}
			}
		}
		h.Becomes(t, 0, `select count(*) from purchases`)
		h.Becomes(t, 0, greetings)
	})
	t.Run("the card is worth what was paid, also after a cart was left and taken again", func(t *testing.T) {
		fields := e2e.Present("12,50", greeting)
		fields.Set("quantity", "2")
		b := h.Wraps(t, fields).Sees("Pay "+e2e.Francs("25.00")).Send("/leave", url.Values{})
		b.Sees("/again").Send("/again", url.Values{}).Sees("Pay " + e2e.Francs("25.00")).Pay("gina").Says(shown)
		h.Becomes(t, 2, `select count(*) from codes where purchase = $1 and amount = 1250 and balance = 1250`, b.CartID())
		h.Becomes(t, 2500, `select captured from purchases where purchase = $1`, b.CartID())

		other := h.Wraps(t, e2e.Present("50", "For Ben")).Sees("Pay " + e2e.Francs("50.00")).Pay("olaf").Says("For Ben").
			Lacks(shown)
		_, err := personaldata.Erase(t.Context(), h.DB, "gina@buyer.test", func(string, string) bool { return false })
		e2e.Succeeds(t, err)
		b.Get(b.At.String()).Lacks(shown).Says(e2e.Francs("12.50"))
		e2e.Succeeds(t, personaldata.Expire(t.Context(), h.DB, time.Now().AddDate(0, 0, 89)))
		h.Becomes(t, 1, greetings)
		e2e.Succeeds(t, personaldata.Expire(t.Context(), h.DB, time.Now().AddDate(0, 0, 91)))
		other.Get(other.At.String()).Lacks("For Ben")
	})
	t.Run("two cards in a cart keep their amounts and greetings, beside tickets with a code", func(t *testing.T) {
		h.PutEvent(t, "show", nil)
		e2e.MakeCode(t, h.DB, &codes.Code{Kind: codes.Plain, Name: "HALF", Percent: 50_00, Scope: "show"})
		b := h.Wraps(t, e2e.Present("20", "For Ben")).Sees("Pay " + e2e.Francs("20.00"))
		b.Get(h.Shop+"/e/gifts").Send(`name="where"`, e2e.Present("130", "For Ida")).Sees("Pay " + e2e.Francs("150.00"))
		b.Says("For Ben", "For Ida", "send the gift card").Lacks("your tickets")
		b.Send("/leave", url.Values{}).Sees("/again").Send("/again", url.Values{}).Sees("Pay " + e2e.Francs("150.00"))
		h.Cart(b, "show", "adult", "1").Redeem("HALF").Sees("Pay " + e2e.Francs("176.00"))
		b.Says(`Remove<span class="unseen">: gifts</span>`, `Add more<span class="unseen">: gifts</span>`).
			Lacks(", ,").Pay("pia")
		for greeting, amount := range map[string]string{"For Ben": "20.00", "For Ida": "130.00"} {
			_, card, _ := strings.Cut(b.Page, greeting)
			card, _, _ = strings.Cut(card, "</li>")
			e2e.HasAll(t, greeting, card, "CHF "+amount)
		}
		h.Becomes(t, 2, `select count(distinct amount) from codes where purchase = $1 and amount in (2000, 13000)`,
			b.CartID())
	})
	t.Run("a cart that is taken again has no amount that the card no longer takes", func(t *testing.T) {
		b := h.Wraps(t, e2e.Present("10", "")).Sees("Pay "+e2e.Francs("10.00")).Send("/leave", url.Values{}).Sees("/again")
		costs := func(price int64, least string) {
			_, err := h.Core.PatchEvent(t.Context(), "gifts", client.Settings{Prices: map[string]int64{"1": price}})
			e2e.Succeeds(t, err)
			e2e.NewBuyer(t).Get(h.Shop + "/e/gifts").Sees("Any amount from " + e2e.Francs(least))
		}
		costs(10000, "20.00")
		b.Send("/again", url.Values{}).Sees("Pay ").Says("Pay "+e2e.Francs("100.00")).Send("/leave", url.Values{})
		costs(5000, "10.00")
	})
	t.Run("an amount gets round no rule of the sale", func(t *testing.T) {
		change := func(s client.Settings) {
			_, err := h.Core.PatchEvent(t.Context(), "gifts", s)
			e2e.Succeeds(t, err)
		}
		change(client.Settings{MaxPlacesPerHold: new(1)})
		e2e.NewBuyer(t).Get(h.Shop + "/e/gifts").Sees(`max="1"`)
		fields := e2e.Present("20", "")
		fields.Set("quantity", "2")
		h.Wraps(t, fields).Sees("check the number of tickets")

		change(client.Settings{MaxPlacesPerBuyer: new(1)})
		b := h.Wraps(t, e2e.Present("20", "")).Sees("Pay " + e2e.Francs("20.00"))
		b.Get(h.Shop+"/e/gifts").Send(`name="where"`, e2e.Present("30", "")).Sees("limit per person").
			Sees("Pay " + e2e.Francs("20.00"))

		_, err := h.Core.PutRoom(t.Context(), "gifts", client.RoomSettings{Mode: "fifo"})
		e2e.Succeeds(t, err)
		h.Wraps(t, e2e.Present("20", "")).Sees(`href="/room/gifts`)

		change(client.Settings{Name: new("Gift card 50")})
		e2e.NewBuyer(t).Get(h.Shop + "/e/gifts").Sees("Gift card 50").Lacks(`name="amount"`).Says(`name="greeting"`)
	})
}
