// Package planning tests halls, shows, dates and the shop's settings.
package planning
