// Plays a script with two real processes and real faults. It must run in a network namespace of its own.

package main

import (
	"log"
	"net"
	"os"
	"os/exec"
	"slices"
	"syscall"
)

var signals = map[string]syscall.Signal{"pause": syscall.SIGSTOP, "resume": syscall.SIGCONT, "kill": syscall.SIGKILL}

func conduct(args []string) {
	if all, _ := net.Interfaces(); len(all) == 0 || slices.ContainsFunc(all, func(one net.Interface) bool { return one.Flags&net.FlagUp != 0 }) {
		log.Fatal("this network namespace is in use")
	}
	// With the packets of Ethernet, loopback has the buffers of a pod's interface.
	run("ip", "link", "set", "lo", "up", "mtu", "1500")
	ends := map[string]*os.Process{}
	for _, side := range []string{"server", "client"} {
		command := exec.Command(os.Args[0], append([]string{side}, args...)...)
		command.Stdout, command.Stderr = os.Stdout, os.Stderr
		if err := command.Start(); err != nil {
			log.Fatal(err)
		}
		ends[side] = command.Process
		defer command.Process.Kill()
	}
	play(args[1], args[2:], func(_, who, call string) {
		switch {
		case who == "cut":
			run("iptables", "-A", "INPUT", "-j", "DROP")
		case who == "heal":
			run("iptables", "-F", "INPUT")
		case signals[who] != 0:
			ends[call].Signal(signals[who])
		}
	})
}

func run(name string, args ...string) {
	if output, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		log.Panicf("%s: %v: %s", name, err, output)
	}
}
