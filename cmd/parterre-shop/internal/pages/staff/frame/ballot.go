package frame

import "github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"

// AskAboutBallot asks the user before drafts of one show go on ordinary sale although the show has a ballot. It reports
// whether it has answered the request with that question.
func (v *Visit) AskAboutBallot(drafts ...*catalog.Event) (isAsked bool, err error) {
	if len(drafts) == 0 || v.IsSure() {
		return false, nil
	}

	var effects []string
	for _, e := range drafts {
		if !e.HasBallot {
			effects = append(effects, v.T("%s is not in the ballot, so anybody can buy its seats.", v.EventName(e)))
		}
	}
	if len(effects) == 0 {
		return false, nil
	}

	hasBallot, err := v.Planner.ShowHasBallot(v.R.Context(), drafts[0])
	if err != nil {
		return false, err
	}
	if !hasBallot {
		return false, nil
	}

	effects = append(effects, v.T("To add performances to the ballot, press “Save the ballot” again before entries close."))
	return true, v.Ask(v.T("Sell without the ballot?"), v.T("Sell without the ballot"), effects...)
}
