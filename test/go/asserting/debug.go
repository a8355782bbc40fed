//go:build debug

package main

import "github.com/antithesishq/antithesis-sdk-go/assert"

func init() { assert.Unreachable("it is built for debugging", nil) }
