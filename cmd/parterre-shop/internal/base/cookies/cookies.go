package cookies

import (
	"net/http"
	"strings"
	"time"
)

const day = 24 * time.Hour

// SessionTime is a long day at the box office.
const SessionTime = 12 * time.Hour

// Kind is a cookie, or several with names that begin alike.
type Kind struct {
	Name, Path string
	Lasts      time.Duration
}

// OfBuyers are the cookies that go when a buyer leaves a shared device.
var OfBuyers []Kind

func ofBuyer(name, path string, lasts time.Duration) Kind {
	OfBuyers = append(OfBuyers, Kind{name, path, lasts})
	return Kind{name, path, lasts}
}

// The cookies of buyers. No browser keeps a cookie for more than 400 days.
var (
	Cart     = ofBuyer("cart", "/", day)
	OpenCart = ofBuyer("open-cart", "/", day)        // the cart that the next choice joins
	Order    = ofBuyer("order-", "/orders", 400*day) // the purchase follows in the name
	Purchase = ofBuyer("purchase", "", day)          // has the path of each page on which places are chosen
	Page     = ofBuyer("page-", "/orders", day)      // such a path follows in the name, if a purchase began there
	Bought   = ofBuyer("bought", "/o/", day)         // proves the last checkout
	Exchange = ofBuyer("exchange", "/", day)         // the orders whose tickets the browser has begun to exchange
	Typed    = ofBuyer("typed", "/", 2*time.Hour)
	Code     = ofBuyer("code", "/", day)
	GiftCard = ofBuyer("gift_card", "/", day)
	Member   = ofBuyer("member", "/", 365*day)
	Visitor  = ofBuyer("visitor", "/", 30*day)
	_        = ofBuyer("visitor", "/e/", 30*day) // as releases have set it
	Language = ofBuyer("lang", "/", 365*day)
	Preview  = ofBuyer("preview", "/", 2*time.Hour)    // lets staff see a closed shop
	SignIn   = ofBuyer("sign-in", "/", 10*time.Minute) // long enough to find the second factor; staff have it, too
)

// The cookies of staff.
var (
	Session  = Kind{"staff", "/staff/", SessionTime}
	Note     = Kind{"staff-note", "/staff/", time.Minute}
	TillCart = Kind{"staff-cart", "/staff/", SessionTime} // names the cart that the till comes back to
)

// The cookies of a device, which tell of nobody.
var (
	Till       = Kind{"staff-till", "/staff/", 400 * day}
	TillWaives = Kind{"staff-till-waives", "/staff/", 400 * day}
	SignedOut  = Kind{"signed-out", "/", 365 * day} // a person has signed out, and the next has not signed in yet
)

// New returns a cookie for the shop at a URL. An empty value deletes the cookie.
func (k Kind) New(value, shop string) *http.Cookie {
	seconds := int(k.Lasts.Seconds())
	if value == "" {
		seconds = -1
	}
	return &http.Cookie{
		Name: k.Name, Value: value, Path: k.Path, MaxAge: seconds, HttpOnly: true, SameSite: http.SameSiteLaxMode,
		Secure: strings.HasPrefix(shop, "https:"),
	}
}

// For returns one of several cookies whose names begin alike.
func (k Kind) For(name string) Kind { return Kind{k.Name + name, k.Path, k.Lasts} }

// At returns the cookie of one page.
func (k Kind) At(path string) Kind { return Kind{k.Name, path, k.Lasts} }
