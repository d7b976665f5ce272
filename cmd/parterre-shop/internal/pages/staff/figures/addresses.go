package figures

import "github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"

// addressTasks returns the warnings about proxies that hide customers. They have no link, since no page can mend that.
func addressTasks(v *frame.Visit) (tasks []task) {
	if !setsUp(v) {
		return nil
	}
	found := v.ClientWatch.Findings()
	if found.Refusals > 0 {
		text := v.T("One network address causes most refusals. If it is your proxy’s, have it added to --trusted-proxies.")
		tasks = append(tasks, task{About: found.Network, Text: text})
	}
	if found.IsBlind {
		text := v.T("The shop cannot see customers’ network addresses. Have your proxy and --trusted-proxies checked.")
		tasks = append(tasks, task{Text: text})
	}
	return tasks
}
