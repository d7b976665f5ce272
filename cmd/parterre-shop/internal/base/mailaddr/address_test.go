package mailaddr

import (
	"errors"
	netmail "net/mail"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestAddressesAreReadAsPeoplePasteThem(t *testing.T) {
	const anna = "anna@buyer.example"
	for want, texts := range map[string][]string{
		anna: {
			" anna@buyer.example\r\n", "\ufeffanna@buyer.example", "anna@buyer.example\u00a0", "anna@buyer.example\u200b",
			"\u202aanna@buyer.example\u202c", "an\u00adna@buyer.example", "anna@BUYER.Example",
			"ａｎｎａ＠ｂｕｙｅｒ。ｅｘａｍｐｌｅ",
			"Anna Muster <anna@buyer.example>", `"Muster, Anna" <anna@buyer.example>;`, "Muster, Anna<anna@buyer.example>",
			"<anna@buyer.example>", `"anna@buyer.example" <anna@buyer.example>`, "'anna@buyer.example'",
			"anna@buyer.example<mailto:anna@buyer.example>", "Anna [mailto:anna@buyer.example]", "„anna@buyer.example“",
			"mailto:anna%40buyer.example?subject=Hello", "anna@buyer.example (Anna Muster)", "anna@buyer.example.",
		},
		"o'brien+gala@buyer.example":     {"o'brien+gala@buyer.example", "o’brien+gala@buyer.example"},
		"dora@kfz-müller.example":        {"dora@kfz-müller.example", "dora@KFZ-Mu\u0308ller.example"},
		"dora@xn--kfz-mller-u9a.example": {"dora@xn--kfz-mller-u9a.example"},
		"dora@straße.example":            {"dora@straße.example"},
		"jürg@buyer.example":             {"ju\u0308rg@buyer.example"},
		"a..b@docomo.ne.jp":              {"a..b@docomo.ne.jp", `"a..b"@docomo.ne.jp`},
		"ab.@ezweb.ne.jp":                {"ab.@ezweb.ne.jp"},
	} {
		for _, text := range texts {
			if got, err := Read(text); err != nil || got != want {
				t.Errorf("%q: %q, %v; want %q", text, got, err, want)
			}
		}
	}
}

func TestAddressesThatCannotBeReachedAreRefused(t *testing.T) {
	for want, texts := range map[error][]string{
		ErrForm: {
			"", "anna", "anna.buyer.example", "@buyer.example", "anna@@buyer.example", "anna muster@buyer.example",
			"anna,muster@buyer.example", "anna@buyer.example, ben@buyer.example", "anna@buyer.example <ben@buyer.example>",
			"anna@buyer.example\r\nBcc: ben@buyer.example", "an\x00na@buyer.example", "an\xffna@buyer.example",
		},
		ErrDomain: {
			"anna@buyer", "anna@", "anna@buyer.", "anna@buyer,example", "anna@buyer..example", "anna@.example",
			"anna@buyer.e", "anna@-buyer.example", "anna@127.0.0.1", "anna@[127.0.0.1]", "anna@buy_er.example",
		},
		ErrDots:    {"anna..muster@buyer.example", "anna.@buyer.example", ".anna@buyer.example"},
		ErrTooLong: {strings.Repeat("a", 250) + "@buyer.example", strings.Repeat("a", 1<<20)},
	} {
		for _, text := range texts {
			if got, err := Read(text); !errors.Is(err, want) {
				t.Errorf("%.60q: %q, %v; want %v", text, got, err, want)
			}
		}
	}
}

func TestAnAddressThatWasReadStaysAndFitsAHeader(t *testing.T) {
	parts := []string{"a", "Ü", "ß", ".", "@", "@b.jp", ".ch", " ", "<", ">", `"`, "'", "\u200b", "\n", "mailto:", "%0A", "-"}
	rapid.Check(t, func(t *rapid.T) {
		part := rapid.SliceOfN(rapid.SampledFrom(parts), 0, 3)
		read, err := Read(strings.Join(slices.Concat(part.Draw(t, "a"), []string{"a@b.jp"}, part.Draw(t, "b")), ""))
		if err != nil {
			return
		}
		if again, err := Read(read); err != nil || again != read {
			t.Fatalf("%q is read as %q, %v", read, again, err)
		}
		sent := ForSending(read)
		if back, err := netmail.ParseAddress((&netmail.Address{Address: sent}).String()); err != nil || back.Address != sent {
			t.Fatalf("%q comes back as %v, %v", sent, back, err)
		}
	})
}

func TestADomainIsSentInASCIIAndFoundInBothSpellings(t *testing.T) {
	const unicode, ascii = "dora@kfz-müller.example", "dora@xn--kfz-mller-u9a.example"
	if got := ForSending(unicode); got != ascii || NeedsUTF8(unicode) || !NeedsUTF8("jürg@buyer.example") {
		t.Error(got)
	}
	for text, want := range map[string][]string{
		unicode: {unicode, ascii}, ascii: {ascii, unicode}, "Anna@Buyer.example": {"anna@buyer.example"},
		"anna@buyer": {"anna@buyer"}, "anna@buyer.example\u200b": {"anna@buyer.example", "anna@buyer.example\u200b"},
	} {
		if got := Spellings(text); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestSendersAreReadAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]netmail.Address{
		"tickets@localhost":                            {Address: "tickets@localhost"},
		"\ufeffTheatre\u00a0<tickets@theatre.example>": {Name: "Theatre", Address: "tickets@theatre.example"},
		"Bühne, Bern <kasse@bühne.example>":            {Name: "Bühne, Bern", Address: "kasse@xn--bhne-0ra.example"},
	} {
		if got, err := ReadSender(text); err != nil || *got != want {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
}
