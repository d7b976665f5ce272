package main

import (
	"testing"

	"github.com/parterre/parterre/internal/reference"
)

func TestReferenceOfCommands(t *testing.T) { reference.Program(t, newRoot, nil) }
