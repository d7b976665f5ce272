package scancode

import "slices"

// layout has the characters of the 46 keys from 1 to the last one before the right Shift: without Shift, and with it.
// The source is xkeyboard-config 2.35.
type layout [2]string

// scannerLayouts is how many of the first layouts a scanner may be set to.
const scannerLayouts = 10

var layouts = []layout{
	// United States
	{"1234567890-=qwertyuiop[]asdfghjkl;'\\zxcvbnm,./", "!@#$%^&*()_+QWERTYUIOP{}ASDFGHJKL:\"|ZXCVBNM<>?"},
	// Germany, Austria
	{"1234567890ß´qwertzuiopü+asdfghjklöä#yxcvbnm,.-", "!\"§$%&/()=?`QWERTZUIOPÜ*ASDFGHJKLÖÄ'YXCVBNM;:_"},
	// Switzerland, German
	{"1234567890'^qwertzuiopü¨asdfghjklöä$yxcvbnm,.-", "+\"*ç%&/()=?`QWERTZUIOPè!ASDFGHJKLéà£YXCVBNM;:_"},
	// Switzerland, French
	{"1234567890'^qwertzuiopè¨asdfghjkléà$yxcvbnm,.-", "+\"*ç%&/()=?`QWERTZUIOPü!ASDFGHJKLöä£YXCVBNM;:_"},
	// France
	{"&é\"'(-è_çà)=azertyuiop^$qsdfghjklmù*wxcvbn,;:!", "1234567890°+AZERTYUIOP¨£QSDFGHJKLM%µWXCVBN?./§"},
	// Belgium
	{"&é\"'(§è!çà)-azertyuiop^$qsdfghjklmùµwxcvbn,;:=", "1234567890°_AZERTYUIOP¨*QSDFGHJKLM%£WXCVBN?./+"},
	// United Kingdom
	{"1234567890-=qwertyuiop[]asdfghjkl;'#zxcvbnm,./", "!\"£$%^&*()_+QWERTYUIOP{}ASDFGHJKL:@~ZXCVBNM<>?"},
	// Italy
	{"1234567890'ìqwertyuiopè+asdfghjklòàùzxcvbnm,.-", "!\"£$%&/()=?^QWERTYUIOPé*ASDFGHJKLç°§ZXCVBNM;:_"},
	// Spain
	{"1234567890'¡qwertyuiop`+asdfghjklñ´çzxcvbnm,.-", "!\"·$%&/()=?¿QWERTYUIOP^*ASDFGHJKLÑ¨ÇZXCVBNM;:_"},
	// Sweden, Finland
	{"1234567890+´qwertyuiopå¨asdfghjklöä'zxcvbnm,.-", "!\"#¤%&/()=?`QWERTYUIOPÅ^ASDFGHJKLÖÄ*ZXCVBNM;:_"},
	// Denmark
	{"1234567890+´qwertyuiopå¨asdfghjklæø'zxcvbnm,.-", "!\"#¤%&/()=?`QWERTYUIOPÅ^ASDFGHJKLÆØ*ZXCVBNM;:_"},
	// Norway
	{"1234567890+\\qwertyuiopå¨asdfghjkløæ'zxcvbnm,.-", "!\"#¤%&/()=?`QWERTYUIOPÅ^ASDFGHJKLØÆ*ZXCVBNM;:_"},
	// Portugal
	{"1234567890'«qwertyuiop+´asdfghjklçº~zxcvbnm,.-", "!\"#$%&/()=?»QWERTYUIOP*`ASDFGHJKLÇª^ZXCVBNM;:_"},
	// Brazil
	{"1234567890-=qwertyuiop´[asdfghjklç~]zxcvbnm,.;", "!@#$%¨&*()_+QWERTYUIOP`{ASDFGHJKLÇ^}ZXCVBNM<>:"},
	// Latin America
	{"1234567890'¿qwertyuiop´+asdfghjklñ{}zxcvbnm,.-", "!\"#$%&/()=?¡QWERTYUIOP¨*ASDFGHJKLÑ[]ZXCVBNM;:_"},
	// Canada, French
	{"1234567890-=qwertyuiop^¸asdfghjkl;`<zxcvbnm,.é", "!\"/$%?&*()_+QWERTYUIOP^¨ASDFGHJKL:`>ZXCVBNM'.É"},
	// Czechia
	{"+ěščřžýáíé=´qwertzuiopú)asdfghjklů§¨yxcvbnm,.-", "1234567890%ˇQWERTZUIOP/(ASDFGHJKL\"!'YXCVBNM?:_"},
	// Slovakia
	{"+ľščťžýáíé=´qwertzuiopúäasdfghjklô§ňyxcvbnm,.-", "1234567890%ˇQWERTZUIOP/(ASDFGHJKL\"!)YXCVBNM?:_"},
	// Hungary
	{"123456789öüóqwertzuiopőúasdfghjkléáűyxcvbnm,.-", "'\"+!%/=()ÖÜÓQWERTZUIOPŐÚASDFGHJKLÉÁŰYXCVBNM?:_"},
	// Croatia, Slovenia
	{"1234567890'+qwertzuiopšđasdfghjklčćžyxcvbnm,.-", "!\"#$%&/()=?*QWERTZUIOPŠĐASDFGHJKLČĆŽYXCVBNM;:_"},
	// Turkey
	{"1234567890*-qwertyuıopğüasdfghjklşi,zxcvbnmöç.", "!'^+%&/()=?_QWERTYUIOPĞÜASDFGHJKLŞİ;ZXCVBNMÖÇ:"},
	// Japan
	{"1234567890-^qwertyuiop@[asdfghjkl;:]zxcvbnm,./", "!\"#$%&'()~=~QWERTYUIOP`{ASDFGHJKL+*}ZXCVBNM<>?"},
	// Russia
	{"1234567890-=йцукенгшщзхъфывапролджэ\\ячсмитьбю.", "!\"№;%:?*()_+ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭ/ЯЧСМИТЬБЮ,"},
	// Ukraine
	{"1234567890-=йцукенгшщзхїфівапролджєґячсмитьбю.", "!\"№;%:?*()_+ЙЦУКЕНГШЩЗХЇФІВАПРОЛДЖЄҐЯЧСМИТЬБЮ,"},
	// Germany, Austria on Windows with Caps Lock, which shifts digits and signs there
	{"!\"§$%&/()=?´QWERTZUIOPÜ*ASDFGHJKLÖÄ'YXCVBNM;:-", "1234567890ß`qwertzuiopü+asdfghjklöä#yxcvbnm,._"},
	// France on Windows with Caps Lock, which shifts digits and signs there
	{"1234567890°+AZERTYUIOP¨£QSDFGHJKLM%µWXCVBN?./§", "&é\"'(-è_çà)=azertyuiop^$qsdfghjklmù*wxcvbn,;:!"},
	// Belgium on Windows with Caps Lock, which shifts digits and signs there
	{"1234567890°_AZERTYUIOP¨*QSDFGHJKLM%£WXCVBN?./+", "&é\"'(§è!çà)-azertyuiop^$qsdfghjklmùµwxcvbn,;:="},
}

// receives returns what a computer with this layout makes of the keys that a scanner presses for a text.
func (l layout) receives(scanner layout, text string) string {
	pressed, arrives := []rune(scanner[0]+scanner[1]), []rune(l[0]+l[1])
	letters := []rune(text)
	for i, letter := range letters {
		if key := slices.Index(pressed, letter); key >= 0 { // the space bar is the same everywhere
			letters[i] = arrives[key]
		}
	}
	return string(letters)
}
