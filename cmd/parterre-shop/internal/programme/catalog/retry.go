package catalog

import "github.com/parterre/parterre/httpapi/client"

// RetryIfChanged calls a function that reads an event and changes that version of it. It calls it again if another
// change came in between, as live prices often do.
func RetryIfChanged(readAndChange func() error) (err error) {
	const maxTries = 20
	for range maxTries {
		if err = readAndChange(); client.CodeOf(err) != client.CodeVersionChanged {
			break
		}
	}
	return err
}
