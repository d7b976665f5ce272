// Package app builds the services and pages of a shop from its settings, and runs them. Begin with [Config.Run].
package app
