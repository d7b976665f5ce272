package history

// Deprecated: use KindBestAvailable.
const KindWish = KindBestAvailable

// Deprecated: use StateExpired.
const StateLapsed = StateExpired

// EachResult calls do for every result of a batch's JSON answer, in order, with its status and its body. The body is a
// part of answer, or nil.
//
// Deprecated: use the Batch of package httpapi/client, or package bench/many.
func EachResult(answer []byte, do func(i, status int, body []byte)) error {
	s := scan(answer)
	defer scanners.Put(s)
	for s.enter('{'); s.more('}'); {
		if string(s.text()) != "results" {
			s.skip()
			continue
		}
		s.enter('[')
		for i := 0; s.more(']'); i++ {
			if status, body := s.result(answer); !s.bad {
				do(i, status, body)
			}
		}
	}
	if s.bad {
		return ErrAnswer
	}
	return nil
}

// result reads {"status": …, "body": …} from the answer that s scans.
func (s *scanner) result(answer []byte) (status int, body []byte) {
	for s.enter('{'); s.more('}'); {
		switch string(s.text()) {
		case "status":
			status = int(s.number())
		case "body":
			value, err := s.decoder.ReadValue()
			s.bad = s.bad || err != nil
			if !s.bad && value.Kind() == '{' {
				end := int(s.decoder.InputOffset())
				body = answer[end-len(value) : end]
			}
		default:
			s.skip()
		}
	}
	return status, body
}
