package demodata

import (
	"strings"

	"github.com/parterre/parterre/actors/chart"
)

// hallWords are the parts of the halls' names in English, German and French. A phrase stands before its own words.
var hallWords = [][3]string{
	{"Rear stalls", "Parkett hinten", "Parterre arrière"},
	{"Rear circle", "Rang hinten", "Corbeille arrière"},
	{"Rear balcony", "Balkon hinten", "Balcon arrière"},
	{"Stalls", "Parkett", "Parterre"},
	{"Circle", "Rang", "Corbeille"},
	{"Balcony", "Balkon", "Balcon"},
	{"Boxes", "Logen", "Loges"},
	{"Box", "Loge", "Loge"},
	{"left", "links", "gauche"},
	{"centre", "Mitte", "centre"},
	{"right", "rechts", "droite"},
	{"Category", "Kategorie", "Catégorie"},
	{"Cabaret tables", "Bistrotische", "Tables de cabaret"},
	{"Restricted view", "Sicht eingeschränkt", "Visibilité réduite"},
	{"Seats", "Sitzplätze", "Places assises"},
	{"Lower tier, block", "Unterrang, Block", "Tribune basse, bloc"},
	{"Upper tier, block", "Oberrang, Block", "Tribune haute, bloc"},
	{"Block", "Block", "Bloc"},
	{"East terrace", "Ostkurve", "Virage est"},
	{"Terrace", "Kurve", "Virage"},
	{"standing", "Stehplatz", "debout"},
	{"Admission", "Eintritt", "Entrée"},
	{"Festival pass", "Festivalpass", "Pass festival"},
	{"Pitch for a tent", "Zeltplatz", "Emplacement de tente"},
	{"Pitch", "Innenraum", "Pelouse"},
	{"Donation", "Spende", "Don"},
	{"Gift card", "Gutschein", "Carte cadeau"},
	{"Car park", "Parkhaus", "Parking"},
	{"Level", "Ebene", "Niveau"},
	{"Programme", "Programmheft", "Programme"},
	{"T-shirt", "T-Shirt", "T-shirt"},
	{"small", "S", "S"},
	{"medium", "M", "M"},
	{"large", "L", "L"},
}

// translate names a hall's categories, sections and areas in German and French.
func translate(hall *chart.Document) {
	var german, french []string
	for _, w := range hallWords {
		german, french = append(german, w[0], w[1]), append(french, w[0], w[2])
	}
	de, fr := strings.NewReplacer(german...), strings.NewReplacer(french...)
	names := func(name string) chart.Translations {
		if name == "" {
			return nil
		}
		return chart.Translations{"de": de.Replace(name), "fr": fr.Replace(name)}
	}
	for i := range hall.Categories {
		hall.Categories[i].Translations = names(hall.Categories[i].Name)
	}
	for i := range hall.Sections {
		hall.Sections[i].Translations = names(hall.Sections[i].Name)
	}
	for i := range hall.Areas {
		hall.Areas[i].Translations = names(hall.Areas[i].Name)
	}
}
