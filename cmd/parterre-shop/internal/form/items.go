package form

// Items counts the items of all lists in a JSON text, and an empty list as one. A decoder takes hundreds of bytes for
// an item that has three in the text, so a large file is counted first.
func Items(text []byte) (items int) {
	var open []byte // the brackets and braces
	for i, inString := 0, false; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"' || inString:
			inString = inString != (c == '"')
		case c == '[' || c == '{':
			if open = append(open, c); c == '[' {
				items++
			}
		case len(open) == 0:
		case c == ']' || c == '}':
			open = open[:len(open)-1]
		case c == ',' && open[len(open)-1] == '[':
			items++
		}
	}
	return items
}
