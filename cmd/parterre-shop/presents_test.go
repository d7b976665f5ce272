package main

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

var signedID = regexp.MustCompile(`name="id" value="([^"]+)"`)

func present(amount, greeting string) url.Values {
	return url.Values{"amount": {amount}, "greeting": {greeting}, "quantity": {"1"}}
}

func (h *house) wraps(t *testing.T, fields url.Values) *buyer {
	t.Helper()
	return newBuyer(t).get(h.shop+"/e/gifts").send(`name="where"`, fields)
}

func TestAGiftCardHasTheBuyersAmountAndGreeting(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.sellGiftCards(t)
	const greeting, greetings = "Dear <Zoë>,\nenjoy it!", `select count(*) from greetings`
	const shown = "Dear &lt;Zoë&gt;,\nenjoy it!"

	newBuyer(t).get(h.shop).sees("from " + chf("10.00"))

	t.Run("a refusal names its field, and keeps the other", func(t *testing.T) {
		for says, wrong := range map[string][]url.Values{
			"Please enter an amount from CHF 10.00 to CHF 500.00": {
				present("9.99", greeting), present("500.01", greeting), present("", greeting), present("-20", greeting),
				present("20 EUR", greeting),
			},
			"room for 300 characters": {present("70", strings.Repeat("a", 301)), present("70", strings.Repeat("a\n", 9))},
			"We cannot print":         {present("70", "\U0010FFFD")},
		} {
			for _, fields := range wrong {
				b := newBuyer(t).get(h.shop + "/e/gifts")
				fields.Set("id", signedID.FindStringSubmatch(b.page)[1])
				answer, err := b.http.PostForm(b.at.String(), fields)
				if err != nil || answer.StatusCode != http.StatusUnprocessableEntity {
					t.Fatal(fields, answer, err)
				}
				answer.StatusCode = http.StatusOK
				b.take(answer, nil)
				hasAll(t, fields.Encode(), b.page, says, `name="amount" value="`+fields.Get("amount")+`"`)
				if fields.Get("greeting") == greeting {
					b.says(shown)
				}
			}
		}
		h.becomes(t, 0, `select count(*) from purchases`)
		h.becomes(t, 0, greetings)
	})
	t.Run("the card is worth what was paid, also after a cart was left and taken again", func(t *testing.T) {
		fields := present("12,50", greeting)
		fields.Set("quantity", "2")
		b := h.wraps(t, fields).sees("Pay "+chf("25.00")).send("/leave", url.Values{})
		b.sees("/again").send("/again", url.Values{}).sees("Pay " + chf("25.00")).pay("gina").says(shown)
		h.becomes(t, 2, `select count(*) from codes where purchase = $1 and amount = 1250 and balance = 1250`, b.cartID())
		h.becomes(t, 2500, `select captured from purchases where purchase = $1`, b.cartID())

		other := h.wraps(t, present("50", "For Ben")).sees("Pay " + chf("50.00")).pay("olaf").says("For Ben").lacks(shown)
		_, err := personaldata.Erase(t.Context(), h.db, "gina@buyer.test", func(string, string) bool { return false })
		succeeds(t, err)
		b.get(b.at.String()).lacks(shown).says(chf("12.50"))
		succeeds(t, personaldata.Expire(t.Context(), h.db, time.Now().AddDate(0, 0, 89)))
		h.becomes(t, 1, greetings)
		succeeds(t, personaldata.Expire(t.Context(), h.db, time.Now().AddDate(0, 0, 91)))
		other.get(other.at.String()).lacks("For Ben")
	})
	t.Run("two cards in a cart keep their amounts and greetings, beside tickets with a code", func(t *testing.T) {
		h.putEvent(t, "show", nil)
		makeCode(t, h.db, &codes.Code{Kind: codes.Plain, Name: "HALF", Percent: 50_00, Scope: "show"})
		b := h.wraps(t, present("20", "For Ben")).sees("Pay " + chf("20.00"))
		b.get(h.shop+"/e/gifts").send(`name="where"`, present("130", "For Ida")).sees("Pay " + chf("150.00"))
		b.says("For Ben", "For Ida", "send the gift card").lacks("your tickets")
		b.send("/leave", url.Values{}).sees("/again").send("/again", url.Values{}).sees("Pay " + chf("150.00"))
		h.cart(b, "show", "adult", "1").redeem("HALF").sees("Pay " + chf("176.00"))
		b.says(`Remove<span class="unseen">: gifts</span>`, `Add more<span class="unseen">: gifts</span>`).
			lacks(", ,").pay("pia")
		for greeting, amount := range map[string]string{"For Ben": "20.00", "For Ida": "130.00"} {
			_, card, _ := strings.Cut(b.page, greeting)
			card, _, _ = strings.Cut(card, "</li>")
			hasAll(t, greeting, card, "CHF "+amount)
		}
		h.becomes(t, 2, `select count(distinct amount) from codes where purchase = $1 and amount in (2000, 13000)`, b.cartID())
	})
	t.Run("a cart that is taken again has no amount that the card no longer takes", func(t *testing.T) {
		b := h.wraps(t, present("10", "")).sees("Pay "+chf("10.00")).send("/leave", url.Values{}).sees("/again")
		costs := func(price int64, least string) {
			_, err := h.core.PatchEvent(t.Context(), "gifts", client.Settings{Prices: map[string]int64{"1": price}})
			succeeds(t, err)
			newBuyer(t).get(h.shop + "/e/gifts").sees("Any amount from " + chf(least))
		}
		costs(10000, "20.00")
		b.send("/again", url.Values{}).sees("Pay ").says("Pay "+chf("100.00")).send("/leave", url.Values{})
		costs(5000, "10.00")
	})
	t.Run("an amount gets round no rule of the sale", func(t *testing.T) {
		change := func(s client.Settings) {
			_, err := h.core.PatchEvent(t.Context(), "gifts", s)
			succeeds(t, err)
		}
		change(client.Settings{MaxPlacesPerHold: new(1)})
		newBuyer(t).get(h.shop + "/e/gifts").sees(`max="1"`)
		fields := present("20", "")
		fields.Set("quantity", "2")
		h.wraps(t, fields).sees("check the number of tickets")

		change(client.Settings{MaxPlacesPerBuyer: new(1)})
		b := h.wraps(t, present("20", "")).sees("Pay " + chf("20.00"))
		b.get(h.shop+"/e/gifts").send(`name="where"`, present("30", "")).sees("limit per person").sees("Pay " + chf("20.00"))

		_, err := h.core.PutRoom(t.Context(), "gifts", client.RoomSettings{Mode: "fifo"})
		succeeds(t, err)
		h.wraps(t, present("20", "")).sees(`href="/room/gifts`)

		change(client.Settings{Name: new("Gift card 50")})
		newBuyer(t).get(h.shop + "/e/gifts").sees("Gift card 50").lacks(`name="amount"`).says(`name="greeting"`)
	})
}
