package form

// Items counts the items of all lists in valid JSON, and adds one for each empty list or object. A decoder takes
// hundreds of bytes for an item that has three in the text, so a large file is counted first.
func Items(text []byte) (items int) {
	for i, inString := 0, false; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"' || inString:
			inString = inString != (c == '"')
		case c == '[' || c == '{' || c == ',':
			items++
		case c == ':': // the item is a field of an object
			items--
		}
	}
	return items
}
