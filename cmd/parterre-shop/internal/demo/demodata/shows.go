package demodata

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// show is a show of the season, or something that is sold with it.
type show struct {
	key, name string
	art       string // the name of its pictures; "" = its own
	shows.Show
	sale     client.Settings
	dates    []date
	doors    time.Duration // before the beginning
	inSeason bool          // the season ticket has its first date
	asks     question.List
	keep     time.Duration // for which its waiting list keeps places
	isComing bool          // its sale has not begun
}

// date is a date of a show.
type date struct {
	day  int     // counted from a Friday
	hour float64 // 0 = there is no date
	sold int     // percent of the places
	note shows.Texts
}

func inTown(name, street string) shows.Place {
	return shows.Place{Name: name, Street: street, Postcode: "1000", Town: "Lindenport"}
}

func at(place shows.Place, minutes time.Duration, age int) shows.Show {
	return shows.Show{Kind: shows.Event, Place: place, Times: shows.Times{Lasts: minutes * time.Minute}, Age: age}
}

func note(en, de, fr string) shows.Texts {
	return shows.Texts{"en": {shows.Note: en}, "de": {shows.Note: de}, "fr": {shows.Note: fr}}
}

// priced returns the settings of a hall with one category.
func priced(hall, category string, price int64, types ...client.TicketType) client.Settings {
	return client.Settings{Chart: hall, Prices: map[string]int64{category: price}, TicketTypes: types}
}

var (
	playhouse = inTown("New Playhouse", "Playhouse Quay 4")
	smallHall = inTown("Small Hall", "Playhouse Quay 6")
	cellar    = inTown("The Cellar", "Playhouse Quay 9")
	harbour   = inTown("Harbour Stadium", "Dock Road 1")
	meadow    = inTown("Island Meadow", "Ferry Landing")

	firstNight = note("First night", "Premiere", "Première")
	lastNight  = note("Last night", "Letzte Vorstellung", "Dernière")
	withTalk   = note("With a talk afterwards", "Mit Publikumsgespräch", "Suivi d’une rencontre")

	booking      = []client.Fee{{Key: "booking", Per: "order", Amount: 350, PaidOnly: true}}
	adult        = client.TicketType{Key: "adult"}
	operaTypes   = []client.TicketType{adult, {Key: "child", Price: new(int64(4000))}}
	seasonPrices = map[string]int64{"1": 9000, "2": 7000, "3": 5500, "4": 4000, "B": 12000, "T": 6000}
	student      = client.TicketType{Key: "student", Price: new(int64(1800))}
	child        = client.TicketType{Key: "child", Price: new(int64(1200))}

	opera = client.Settings{
		Chart: "theatre", TicketTypes: operaTypes, Fees: booking,
		Prices: map[string]int64{"1": 12000, "2": 9000, "3": 7000, "4": 5000, "R": 4000, "B": 15000, "T": 8000},
	}
	play = client.Settings{
		Chart: "theatre", TicketTypes: []client.TicketType{adult, student}, Fees: booking,
		Prices: map[string]int64{"1": 7500, "2": 6000, "3": 4800, "4": 3500, "R": 2500, "B": 9000, "T": 5500},
	}
	match = client.Settings{
		Chart: "stadium", TicketTypes: []client.TicketType{adult, child},
		Prices: map[string]int64{"1": 6500, "2": 5000, "3": 4000, "4": 3000, "R": 2500, "P": 2500, "F": 2000},
	}
)

var festivalQuestions = question.List{
	{ID: question.Name, Kind: question.Name, For: question.ForTicket, Required: true, Gate: true},
	{ID: "arrival", Kind: question.Choice, For: question.ForOrder, Texts: map[string]question.Wording{
		"en": {Label: "How will you get to the island?", Choices: []string{"By ferry", "By bike", "On foot"}},
		"de": {Label: "Wie kommen Sie auf die Insel?", Choices: []string{"Mit der Fähre", "Mit dem Velo", "Zu Fuss"}},
		"fr": {Label: "Comment viendrez-vous sur l’île ?", Choices: []string{"En bac", "À vélo", "À pied"}},
	}},
}

const usualDoors = 45 * time.Minute

var allShows = []show{
	{
		key: "mozart:cosi", name: "Così fan tutte", Show: at(playhouse, 190, 10), sale: opera, doors: usualDoors,
		inSeason: true, dates: []date{
			{0, 19, 15, firstNight}, {2, 17, 45, nil}, {8, 19, 30, nil}, {16, 17, 20, withTalk}, {22, 19, 60, lastNight},
		},
	},
	{
		key: "mozart:figaro", name: "Le nozze di Figaro", Show: at(playhouse, 200, 10), sale: opera, doors: usualDoors,
		inSeason: true, dates: []date{{29, 19, 10, firstNight}, {35, 19, 25, nil}, {37, 17, 10, nil}},
	},
	{
		key: "mozart:giovanni", name: "Don Giovanni", Show: at(playhouse, 185, 14), sale: opera, doors: usualDoors,
		inSeason: true, dates: []date{{57, 19, 5, firstNight}, {63, 19, 5, nil}},
	},
	{
		key: "winterreise", name: "Winterreise", Show: at(smallHall, 75, 0), doors: usualDoors,
		sale: priced("small-hall", "1", 2800, adult, student), dates: []date{{6, 19.5, 94, nil}},
	},
	{
		key: "seagull", name: "The Seagull", Show: at(playhouse, 150, 14), sale: play, doors: usualDoors,
		dates: []date{{5, 19.5, 55, firstNight}, {12, 19.5, 30, nil}, {13, 19.5, 20, withTalk}, {19, 19.5, 15, nil}},
	},
	{
		key: "hansel", name: "Hansel and Gretel", Show: at(smallHall, 60, 6), doors: usualDoors,
		sale: priced("small-hall", "1", 2400, adult, child), dates: []date{{9, 11, 100, nil}}, keep: 2 * time.Hour,
	},
	{
		key: "tempest", name: "The Tempest", Show: at(playhouse, 140, 12), sale: play, doors: usualDoors,
		dates: []date{{42, 19.5, 20, firstNight}, {43, 19.5, 10, nil}, {49, 19.5, 0, nil}, {50, 19.5, 0, lastNight}},
	},
	{
		key: "peergynt", name: "Peer Gynt", Show: at(playhouse, 220, 12), sale: play, doors: usualDoors, isComing: true,
		dates: []date{{70, 18.5, 0, firstNight}, {71, 18.5, 0, nil}, {78, 18.5, 0, nil}},
	},
	{
		key: "bluehour", name: "Blue Hour", Show: at(cellar, 300, 18), sale: priced("cellar", standing, 2200),
		doors: time.Hour, dates: []date{{7, 21, 93, nil}, {14, 21, 40, nil}, {21, 21, 20, nil}, {28, 21, 5, nil}},
	},
	{
		key: "match", name: "SC Lindenport – Eastmoor Rovers", Show: at(harbour, 110, 0), sale: match,
		doors: 90 * time.Minute, dates: []date{{36, 16, 40, nil}},
	},
	{
		key: "island:longday", name: "Long Day Festival", Show: at(meadow, 83*60, 0), doors: 2 * time.Hour,
		sale:  priced("meadow", standing, 18500, adult, client.TicketType{Key: "child", Price: new(int64(4500))}),
		dates: []date{{174, 12, 25, nil}}, asks: festivalQuestions,
	},
	{
		key: "island:camping", name: "Camping", Show: shows.Show{Kind: shows.Extra},
		sale: priced("camping", standing, 4000), dates: []date{{day: 174, hour: 10}},
	},
	{
		key: "mozart:parking", name: "Car park for Così fan tutte", Show: shows.Show{Kind: shows.Extra},
		sale: priced("car-park", "P", 1500), dates: []date{{hour: 19}},
	},
	{
		key: "mozart:stall", name: "To take home", dates: []date{{}},
		sale: client.Settings{Chart: "stall", Prices: map[string]int64{"P": 800, "S": 2500}},
	},
	{
		key: "gifts", name: "Gift card", Show: shows.Show{Kind: shows.GiftCard},
		sale: priced("gifts", standing, 5000), dates: []date{{}},
	},
	{
		key: "donation", name: "Donation for school performances", Show: shows.Show{Kind: shows.Donation},
		sale: priced("donation", standing, 1500), dates: []date{{}},
	},
}
