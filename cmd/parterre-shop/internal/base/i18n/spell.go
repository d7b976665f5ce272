package i18n

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// writtenFor maps letters to what people write for them on other keyboards: the short way and, after a slash, the long
// way. All other letters only lose their accents.
var writtenFor = func() map[rune][2]string {
	const table = `äa/ae öo/oe üu/ue åa/aa øo/oe ßss æae œoe łl đd/dj ðd/dh þth ıi ħh ŋn/ng əe/a
		аa бb вv гg ґg дd еe ёe/yo єie/ye жzh зz иi іi їi/yi йi/y кk лl мm нn оo пp рr сs тt уu фf хh/kh цc/ts чch шsh
		щshch ъ ыy ь эe юiu/yu яia/ya
		αa βv/b γg δd εe ζz ηi/e θth ιi κk λl μm νn ξx οo πp ρr σs ςs τt υy/u φf/ph χch/h ψps ωo`
	all := map[rune][2]string{}
	for _, entry := range strings.Fields(table) {
		letters := []rune(entry)
		short, long, differ := strings.Cut(string(letters[1:]), "/")
		if !differ {
			long = short
		}
		all[letters[0]] = [2]string{short, long}
	}
	return all
}()

// Spell returns the short and the long way to write a small letter without accents, as u and ue.
func Spell(letter rune) [2]string {
	if written, found := writtenFor[letter]; found {
		return written
	}
	if parts := []rune(norm.NFD.String(string(letter))); len(parts) > 1 && unicode.IsMark(parts[1]) {
		return Spell(parts[0])
	}
	return [2]string{string(letter), string(letter)}
}
