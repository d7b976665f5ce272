package httpapi

import (
	"net/http"
	"strconv"
	"strings"
)

// This file reads the headers in which a client says what it accepts: the answer's format (Accept), its compression
// (Accept-Encoding), and the copy that the client has cached (If-None-Match).

// answersMsgpack picks an answer's format by Accept (RFC 9110, 12.5.1): JSON, unless msgpack is preferred. ok is false
// if neither is acceptable.
func answersMsgpack(r *http.Request) (msgpack, ok bool) {
	given := r.Header["Accept"]
	if len(given) == 0 {
		return false, true
	}
	if len(given) == 1 { // the usual values need no parsing
		switch given[0] {
		case "", "*/*", mediaJSON:
			return false, true
		case mediaMsgpack:
			return true, true
		}
	}

	header := strings.Join(given, ",")
	forJSON := acceptWeight(header, mediaJSON)
	forMsgpack := acceptWeight(header, mediaMsgpack)
	return forMsgpack > forJSON, forJSON > 0 || forMsgpack > 0
}

// wantsCSV reports whether the client prefers CSV to the other formats.
func wantsCSV(r *http.Request) bool {
	header := strings.Join(r.Header["Accept"], ",")
	return acceptWeight(header, mediaCSV) > max(acceptWeight(header, mediaJSON), acceptWeight(header, mediaMsgpack))
}

// acceptWeight returns how much an Accept header wants a media type, from 0 (not at all) to 1. That is the q parameter
// of the most specific entry that matches: text/csv ranks above text/*, which ranks above */*.
func acceptWeight(header, media string) float64 {
	kind, _, _ := strings.Cut(media, "/")
	bestRank := 0
	q := 0.0

	for part := range strings.SplitSeq(header, ",") {
		mediaRange, parameters, _ := strings.Cut(part, ";")
		rank := 0
		switch strings.ToLower(strings.TrimSpace(mediaRange)) {
		case media:
			rank = 3
		case kind + "/*":
			rank = 2
		case "*/*":
			rank = 1
		}

		if rank > bestRank {
			bestRank = rank
			q = quality(parameters)
		}
	}
	return q
}

// quality returns the parameter q of one entry of a header, such as 0.5 for "text/csv;q=0.5". parameters is the text
// after the first semicolon. A missing q counts as 1. A q that is malformed, or outside 0 to 1, counts as 0.
func quality(parameters string) float64 {
	for p := range strings.SplitSeq(parameters, ";") {
		name, value, _ := strings.Cut(strings.TrimSpace(p), "=")
		if !strings.EqualFold(name, "q") {
			continue
		}

		q, err := strconv.ParseFloat(value, 64)
		if err != nil {
			return 0
		}
		if q < 0 || q > 1 {
			return 0
		}
		return q
	}
	return 1
}

// acceptsGzip reports whether the client reads gzip. An entry for gzip counts before "*", wherever it stands.
func acceptsGzip(r *http.Request) bool {
	acceptsAny := false
	for _, header := range r.Header["Accept-Encoding"] {
		for part := range strings.SplitSeq(header, ",") {
			coding, parameters, _ := strings.Cut(part, ";")
			coding = strings.TrimSpace(coding)
			if strings.EqualFold(coding, "gzip") {
				return quality(parameters) > 0
			}
			if coding == "*" {
				acceptsAny = quality(parameters) > 0
			}
		}
	}
	return acceptsAny
}

// matchesETag reports whether If-None-Match names tag. The prefix W/ of a weak tag is ignored (RFC 9110, 13.1.2).
func matchesETag(r *http.Request, tag string) bool {
	for _, header := range r.Header["If-None-Match"] {
		for part := range strings.SplitSeq(header, ",") {
			part = strings.TrimSpace(part)
			if part == "*" || strings.TrimPrefix(part, "W/") == tag {
				return true
			}
		}
	}
	return false
}

// preferredMedia returns the client's preferred media type, the first one on a tie, or "" if none is acceptable.
func preferredMedia(r *http.Request, formats []string) (media string) {
	header := strings.Join(r.Header["Accept"], ",")
	if header == "" {
		return formats[0]
	}

	best := 0.0
	for _, format := range formats {
		if q := acceptWeight(header, format); q > best {
			media, best = format, q
		}
	}
	return media
}
