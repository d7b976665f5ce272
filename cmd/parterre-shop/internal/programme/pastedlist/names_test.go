package pastedlist

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestNamesAreReadAsPeoplePasteThem(t *testing.T) {
	for want, texts := range map[string][]string{
		"Anna Muster|Zoé O’Brien": {
			"Anna Muster\nZoé O’Brien",
			"\ufeff Anna\u00a0 Muster \r\n\r\nZoe\u0301 O’Brien\u200b\r\n",
			"Anna Muster\rZoé O’Brien\r",
			"1. Anna Muster\n2)Zoé O’Brien",
			"• Anna Muster\v- Zoé O’Brien",
			"a) Anna Muster,\nb) Zoé O’Brien",
			">> Anna Muster\n> 2. Zoé O’Brien",
			"- [ ] Anna Muster\no Zoé O’Brien",
			"1.) Anna Muster\n2/ Zoé O’Brien",
			"A) Anna Muster\nii. Zoé O’Brien",
			"Anna Muster\t4b\t\"\nZoé O’Brien\t4b\t\"",
			"\"Anna Muster\"\n“Zoé O’Brien”",
			"1\tAnna\tMuster\t4b\tanna@school.example\n\t\t\n2\tZoé\tO’Brien\t4b\t",
			"Anna;Muster\nZoé;O’Brien",
			"Hallo zusammen,\nhier die Namen:\nAnna Muster\nZoé O’Brien\nLiebe Grüsse\nEva",
			"Dear team,\nAnna Muster\nZoé O’Brien\nSent from my iPhone",
			"Ticket 1: Anna Muster\nPlatz 2 - Zoé O’Brien",
			"Anna Muster +41 79 123 45 67\nZoé O’Brien 1.4.2015",
			"TRUE\tAnna Muster\no\tZoé O’Brien",
			"➢ Anna Muster\n[x] Zoé O’Brien",
			"@Anna Muster\n@Zoé O’Brien",
			"Your name\n=====\nAnna Muster\nZoé O’Brien\nTotal",
			"Name\tVorname des Kindes\nMuster\tAnna\nO’Brien\tZoé\nTotal\tCHF 40",
			"To: Anna Muster <anna@buyer.example>; Zoé O’Brien <zoe@buyer.example>",
			"Cognome\tNome\nMuster\tAnna\nO’Brien\tZoé",
			"Voornaam;Achternaam\nAnna;Muster\nZoé;O’Brien",
			"Anna Muster\nZoé O’Brien\n2 Personen",
			"Anna\tMuster (10)\nZoé\tO’Brien (9)",
			"Anna,Muster,4b\nZoé,O’Brien,4b",
			"Anna Muster, 4b\nZoé O’Brien, zoe@school.example",
			"Name;Vorname\nMuster;Anna\nO’Brien;Zoé",
			"Name, Vorname\nMuster, Anna\nO’Brien, Zoé",
			"\"Anna\nMuster\"\nZoé O’Brien",
			"Name\nAnna Muster\nZoé O’Brien",
			"Teilnehmer\nAnna Muster\nZoé O’Brien",
			"Liste des participants\nAnna Muster\nZoé O’Brien\nTotal: 2",
			"Teilnehmer\nAnna\tMuster\nZoé\tO’Brien",
			"Teilnehmer\nLast\tFirst\nMuster\tAnna\nO’Brien\tZoé",
			"```text\n**Anna Muster**\nZoé O’Brien\n```",
			"Schüler/innen\nAnna Muster\nZoé O’Brien",
			"Teacher:\nAnna Muster\nPupils:\nZoé O’Brien",
			"Klasse 4b\n\nAnna Muster\nZoé O’Brien",
			"Ausflug\n1. Anna Muster\n2. Zoé O’Brien",
			"Vorname\tNachname*\nAnna\tMuster\nZoé\tO’Brien",
			"First name (required):\tLast name *\tName of school\nAnna\tMuster\tLake\nZoé\tO’Brien\tHill",
			"Vor- und Nachname\tMenü\nAnna Muster\tFisch\nZoé O’Brien\tFleisch",
			"Nom et prénom;Repas\nAnna Muster;Poisson\nZoé O’Brien;Viande",
			"Nr.\tKind\tMenü\n1\tAnna Muster\tFisch\n2\tZoé O’Brien\tGast",
			"Full name\tSurname\nAnna Muster\tMuster\nZoé O’Brien\tO’Brien",
			"Class 4b\n\nNr.\tVorname\tNachname\tOrt\n1\tAnna\tMuster\tBern\n2\tZoé\tO’Brien\tBiel",
			"\"Prénom\",\"Nom\",\"Classe\"\n\"Anna\",\"Muster\",\"CM\"\nZoé,O’Brien,CM",
			"| Name | Age |\n|---|---|\n| Anna Muster | 9 |\n| Zoé O’Brien | 8 |",
			"Name\tAge\nAnna Muster\t9\nName\tAge\nZoé O’Brien\t8",
			"Anna Muster <anna@buyer.example>\nZoé O’Brien (zoe@buyer.example)",
			`"Anna Muster" <anna@buyer.example>, Zoé O’Brien <zoe@buyer.example>`,
		},
		"A One|B Two|C Three": {
			"A One, B Two, C Three", "A One; B Two; C Three;", "A One\tB Two\tC Three", "A One, B Two and C Three\n",
			"A One,B Two,C Three", "Names:\nA One, B Two, C Three", "Names: A One, B Two, C Three",
		},
		"Ann|Ben|Cid|Dan":         {"Ann, Ben, Cid, Dan", "Ann\nBen\nCid\nDan"},
		"Muster, Anna|Meier, Ben": {"Muster, Anna; Meier, Ben", "Muster, Anna <a@b.example>; Meier, Ben <b@b.example>"},
		"Ann||Cid":                {"Ann\n?\nCid\n---", "Ann\n-\nCid", "1. Ann\n2.\n3. Cid\n4.", "1\tAnn\n2\t\n3\tCid"},
		"Anna Gast|Peter List":    {"Anna\tGast\nPeter\tList", "Anna Gast\nPeter List"},
		"Christian Ruf|L. Gast":   {"Christian\tRuf\nL.\tGast", "Christian Ruf\nL. Gast"},
		"Ann Last|Caliste Roy":    {"Ann\tLast\nCaliste\tRoy", "Ann Last\nCaliste Roy"},
		"Page|Dear|Eva Gruss":     {"Page\t4b\nDear\t4b\nEva Gruss\t4a"},
		"Ann|Gast|Cid":            {"Name\nAnn\nGast\nCid"},
		"A One||B Two":            {"A One\n#N/A\nB Two", "First name;Last name\nA;One\n#REF!;#REF!\nB;Two"},
		"Gast|A One":              {"Name\nGast\nA One"},
		"Cher|A One|B Two":        {"Name\nCher\nA One\nB Two"},
		"Guest 1|Guest 2":         {"Guest 1\nGuest 2"},
		"Pupil A|Pupil B":         {"Pupil\tA\nPupil\tB"},
		"Guest|Guest|Ann":         {"Guest\nGuest\nAnn", "Name\nGuest\nGuest\nAnn"},
		"A One|B Two|Guest":       {"A One\nB Two\nGuest"},
		"Group 1|Group 2":         {"Group 1\nGroup 2", "Tickets:\nGroup 1\nGroup 2"},
		"A One|Group leader":      {"Klasse 4b\nA One\nGroup leader"},
		"Anna Muster":             {"Anna\tMuster", "1\tAnna\tMuster\t4b", "Anna Muster <anna@buyer.example>"},
	} {
		for _, text := range texts {
			if got, err := onPage(Names(text, 4)); err != nil || strings.Join(got.Values, "|") != want {
				t.Errorf("%q is read as %q: %v", text, got, err)
			}
		}
	}
	for _, name := range []string{"Muster, Anna", "Guest 1", "Anna-Lena \"Leni\" Muster", "李雷", "Martin King, Jr."} {
		if got, err := onPage(Names(name, 4)); err != nil || !slices.Equal(got.Values, []string{name}) {
			t.Errorf("%q is read as %q: %v", name, got, err)
		}
	}
}

func TestUnusualNamesAreNoRemarks(t *testing.T) {
	for _, names := range [][]string{
		{"María de los Ángeles García de la Torre", "Ursula von der Leyen", "Prof. Dr. Hans-Peter Müller"},
		{"J. R. Ewing", "Anna M.", "Ben Meier jun.", "Nguyễn Thị Minh Khai", "Ludwig van den Berg"},
		{"anna muster", "ben meier", "cleo roth"},
		{"李雷", "韩梅梅", "محمد علي"},
	} {
		if got, err := onPage(Names(strings.Join(names, "\n"), 4)); err != nil || !slices.Equal(got.Values, names) {
			t.Errorf("%q is read as %q: %v", names, got, err)
		}
	}
}

func TestOtherTextsDoNotPassForNames(t *testing.T) {
	for want, texts := range map[error][]string{
		ErrTitleOrName: {
			"Mädchen\nA One\nB Two\nKnaben\nC Three", "A One\nB Two\nGruss\nEva", "A One\ntbd\nB Two",
			"A One\nnoch offen\nB Two", "Hi Eva\nA One\nB Two", "A One\nB Two\nLG Eva",
			"A One\nB Two\nGet Outlook for iOS",
		},
		ErrColumns: {
			"A One (vegan)\nB Two", "Name\nA One - fish\nB Two", "Ann One 4b\nBen Two 4b", "A12 Ann One\nA13 Ben Two",
			"Vorname: Ann\nNachname: One", "Vorname\nNachname\nAnn\nOne", "Name: A One\nMenü: Fisch",
			"~~A One~~\nB Two", "<b>A One</b>\nB Two",
			"A One ✅\nB Two ❌", "ZoÃ© One\nB Two", "Zo\ufffd One\nB Two", "A One\nB Two\nDer Rest folgt morgen.",
			"Es kommen: A One, B Two, C Three", "Ann One Ben Two Cid Three", "A One\tja\nB Two\tnein\nCleo\tja",
			"Name\tKind\nEva One\tAnn One",
		},
		ErrOneOrMany: {"A One • B Two", "Name\tOrt\n\"A One\nB Two\"\tBern"},
	} {
		for _, text := range texts {
			if got, err := onPage(Names(text, 4)); !errors.Is(err, want) {
				t.Errorf("%q is read as %q: %v; want %v", text, got, err, want)
			}
		}
	}
}

func TestNamesWithTwoMeaningsAreRefused(t *testing.T) {
	for text, want := range map[string]error{
		"Employee name\nA One\nB Two":                ErrTitleOrName,
		"Name\tApellido\nA\tOne\nA\tTwo":             ErrColumns,
		"A One    B Two    C Three":                  ErrOneOrMany,
		"Anwesende\nA One\nB Two":                    ErrTitleOrName,
		"Hamlet am 5. März\nA One\nB Two":            ErrTitleOrName,
		"Nombre\tCurso\nAnna\t4b\nBen\t4a":           ErrTitleOrName,
		"Imię*\tNazwisko*\nA\tOne\nB\tTwo":           ErrTitleOrName,
		"Frau Meier\nSchüler\nA One\nB Two":          ErrTitleOrName,
		"Unser Ausflug\n1. A One\n2. B Two":          ErrTitleOrName,
		"Vorname\tSippe\nA\tOne\nA\tTwo":             ErrColumns,
		"Gast\tAnna\nMeier\tBen":                     ErrColumns,
		"Middle name\tAge\nLena\t9":                  ErrColumns,
		"Name\tName\nA One\tB Two":                   ErrColumns,
		"Anna\tMuster\tBern\nBen\tMeier\tBiel":       ErrColumns,
		"Anna Muster\tvegan\nBen Meier\tfish":        ErrColumns,
		"Name,Class\nMuster, Anna,4b":                ErrShifted,
		"von Arx, Anna Lena":                         ErrOneOrMany,
		"Muster, Anna, Meier, Ben, Roth, Cid":        ErrOneOrMany,
		"A One, B Two\nC Three, D Four":              ErrOneOrMany,
		"Namen für Hamlet\nA One\nB Two":             ErrTitleOrName,
		"Unsere Gäste\nA One\nB Two":                 ErrTitleOrName,
		"A One / B Two / C Three":                    ErrOneOrMany,
		"1. A One 2. B Two 3. C Three":               ErrOneOrMany,
		"A One und B Two\nC Three & D Four":          ErrOneOrMany,
		"Anna und Ben Muster":                        ErrOneOrMany,
		"A One, B Two, C Three\nD Four, E Five, F S": ErrOneOrMany,
	} {
		if got, err := onPage(Names(text, 4)); !errors.Is(err, want) {
			t.Errorf("%q is read as %q: %v; want %v", text, got, err, want)
		}
	}
}

func TestProgramsGetTheNamesThatAnEarlierVersionRead(t *testing.T) {
	for text, want := range map[string]string{
		"Cher\nA One\nB Two":                  "Cher|A One|B Two",
		"A One\nGuest 1\nGuest 2":             "A One|Guest 1|Guest 2",
		"A One\nGast\nB Two":                  "A One|Gast|B Two",
		"Frau Meier\n1. A One\n2. B Two":      "Frau Meier|A One|B Two",
		"Anna\tLena\tMuster\nBen\t\tMeier":    "Anna Lena Muster|Ben Meier",
		"Anna Lena;Muster\nJan Peter;Meier":   "Anna Lena Muster|Jan Peter Meier",
		"First name\tMeal\nAnn\tfish":         "Ann",
		"von Arx, Anna Lena":                  "von Arx, Anna Lena",
		"King, Martin, Jr.":                   "King, Martin, Jr.",
		"Name\nvon Arx, Anna Lena\nBen Meier": "von Arx, Anna Lena|Ben Meier",
	} {
		if got, err := Names(text, 4); err != nil || strings.Join(got.Values, "|") != want || got.Doubt == nil {
			t.Errorf("%q is read as %q: %v", text, got, err)
		}
	}
}
