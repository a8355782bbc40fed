// Package troupe connects a program to the simulated cluster.
package troupe

// Initialized is called after all packages are initialized.
func Initialized() {}
