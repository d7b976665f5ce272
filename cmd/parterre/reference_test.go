package main

import (
	"testing"

	"github.com/parterre/parterre/internal/testing/reference"
)

func TestReferenceOfCommands(t *testing.T) { reference.Commands(t, newRoot, []string{"serve"}) }
