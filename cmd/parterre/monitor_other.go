//go:build !linux

package main

func CalmMonitor() {}

func useLargePages(int) {}
