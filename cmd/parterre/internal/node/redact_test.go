package node

import "testing"

func TestSecretsAreRemovedFromTexts(t *testing.T) {
	for text, want := range map[string]string{
		"archive: s3://user:planted@store/bucket":  "archive: s3://REMOVED@store/bucket",
		"archive-secret: planted word":             "archive-secret: REMOVED",
		"COMMAND=parterre setup ptj1_a-b_c":        "COMMAND=parterre setup ptj1_REMOVED",
		"elsewhere: AGE-SECRET-KEY-1ABC":           "elsewhere: AGE-SECRET-KEY-REMOVED",
		"http-key: /etc/parterre/n1.key":           "http-key: /etc/parterre/n1.key",
		"/raft@v1.7.3/raft.go:12 +0x1":             "/raft@v1.7.3/raft.go:12 +0x1",
		"signed in with eyJhbGci.eyJzdWIi.c2lnbg ": "signed in with REMOVED ",
	} {
		if got := string(Redact([]byte(text))); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}
