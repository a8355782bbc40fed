package main

import (
	"errors"
	"fmt"
	"math/rand"
	"os"
	"syscall"
	"time"
)

// replace prints the files that it finds, and then saves a new one. One of its writes goes through a mapping.
func replace([]string) {
	entries, _ := os.ReadDir(".")
	for _, entry := range entries {
		content, _ := os.ReadFile(entry.Name())
		fmt.Printf("%s=%q", entry.Name(), content)
	}
	say()
	os.WriteFile("/tmp/uncounted", nil, 0o600)
	file, _ := os.Create("new")
	say("created")
	file.WriteString("data")
	say("written")
	file.Sync()
	mapped, _ := syscall.Mmap(int(file.Fd()), 0, 4, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	mapped[0] = 'D'
	os.Rename("new", "db")
	say("renamed")
	time.Sleep(2 * time.Second)
}

// pace prints a random number and the time after each sync.
func pace([]string) {
	file, _ := os.Create("log")
	for ; ; time.Sleep(100 * time.Millisecond) {
		file.WriteString("entry")
		file.Sync()
		say(rand.Int(), time.Now().UnixNano())
	}
}

// cram prepares two files, and tries some calls after 5 s and again after 10 s.
func cram([]string) {
	write := func(what string, file *os.File, size int, at int64) {
		file.Seek(at, 0)
		count, err := file.Write(make([]byte, size))
		say(what, count, errors.Unwrap(err))
	}
	small, _ := os.Create("small")
	small.WriteString("data")
	large, _ := os.Create("large")
	syscall.Fallocate(int(large.Fd()), 0, 0, 8192)
	large.Truncate(1 << 20)
	time.Sleep(5 * time.Second)
	write("overwrite", small, 3, 0)
	write("append", small, 5000, 4)
	write("preallocated", large, 8192, 0)
	write("hole", large, 1, 8192)
	say("fallocate", syscall.Fallocate(int(large.Fd()), 0, 0, 8193))
	say("mkdir", syscall.Mkdir("folder", 0o700))
	say("create, truncate and rename", os.WriteFile("empty", nil, 0o600), os.Truncate("empty", 9), os.Rename("empty", "other"))
	var volume syscall.Statfs_t
	syscall.Statfs(".", &volume)
	say("free", volume.Bavail)
	time.Sleep(5 * time.Second)
	write("later", small, 5000, 4096)
}
