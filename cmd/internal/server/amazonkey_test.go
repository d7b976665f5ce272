package server

import (
	"errors"
	"io"
	"testing"
)

func TestAnotherStoresKeyNeedsAnEndpoint(t *testing.T) {
	const plain = "s3://backups/t"
	for _, test := range []struct {
		address, id string
		want        error
	}{
		{plain, "minioadmin", errNoAmazonKey},
		{plain + "?region=us-east-1", "minioadmin", errNoAmazonKey},
		{plain + "?region=us-east-1&endpoint=store.example", "minioadmin", nil},
		{plain + "?endpoint=s3.amazonaws.com", "minioadmin", nil},
		{plain, "AKIAEXAMPLE", nil},
		{plain, "ASIAEXAMPLE", nil},
		{plain, roleAnswer, nil},
	} {
		useShell(t, chosenVariable+"=yes AWS_SECRET_ACCESS_KEY=b AWS_ACCESS_KEY_ID="+test.id)
		if err := (Prompt{Out: io.Discard}).FindCredentials(t.Context(), test.address); !errors.Is(err, test.want) {
			t.Errorf("%s with the key %s: %v", test.address, test.id, err)
		}
	}
}
