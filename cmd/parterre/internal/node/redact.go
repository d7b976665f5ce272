package node

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
)

// secrets are the patterns to remove from any text that an operator shares, with their replacements.
var secrets = []struct {
	pattern *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`\b(pt[kbd]_)[\w-]+`), "${1}REMOVED"},      // API keys, buyer and desk tokens
	{regexp.MustCompile(`\beyJ[\w-]+(\.[\w-]+)*`), "REMOVED"},      // tokens of people who signed in
	{regexp.MustCompile(`://[^/\s"@]+@`), "://REMOVED@"},           // passwords in URLs
	{regexp.MustCompile(`([?&][\w.%-]+=)[^&\s"]+`), "${1}REMOVED"}, // tokens in URLs
	// Tokens for joining, which sudo writes to the system's log, and keys for recovery and encryption.
	{regexp.MustCompile(`\b(ptj\d_|AGE-SECRET-KEY-)[\w-]+`), "${1}REMOVED"},
	// E-mail addresses, and not versions of Go modules in stacks: raft@v1.7.3.
	{regexp.MustCompile(`[\w.+%-]+@([\w-]+\.)+[A-Za-z]{2,}\b`), "REMOVED"},
	{regexp.MustCompile(`(?im)^([\w-]*(?:secret|password)[\w-]*: ).+`), "${1}REMOVED"}, // settings
}

// Redact removes keys, tokens, passwords and e-mail addresses from a text.
func Redact(text []byte) []byte {
	for _, s := range secrets {
		text = s.pattern.ReplaceAll(text, []byte(s.instead))
	}
	return text
}

var (
	// aboutRequest matches log lines that name a request or a key, and so may identify a caller.
	aboutRequest = regexp.MustCompile(`"(request_id|key)":|\b(request_id|key)=`)
	// keptOfRequests lists the attributes that such lines keep.
	keptOfRequests = []string{
		"time", "level", "msg", "node", "method", "route", "status", "seconds", "bytes", "reason", "stack",
	}
)

// RedactLog removes callers and their requests from a log. A JSON line about a request keeps only keptOfRequests. In
// the rare text format, the end of an attribute is ambiguous, so such a line is removed whole.
func RedactLog(log []byte) []byte {
	var kept bytes.Buffer
	for line := range bytes.Lines(log) {
		if !aboutRequest.Match(line) {
			kept.Write(line)
			continue
		}

		attributes := map[string]json.RawMessage{}
		if err := json.Unmarshal(line, &attributes); err != nil {
			continue
		}
		for name := range attributes {
			if !slices.Contains(keptOfRequests, name) {
				delete(attributes, name)
			}
		}
		line, _ = json.Marshal(attributes) // it was just unmarshalled
		kept.Write(append(line, '\n'))
	}
	return kept.Bytes()
}
