package main

import (
	"os"
	"path/filepath"
	"time"
)

func files([]string) {
	host, _ := os.Hostname()
	folder, _ := os.Getwd()
	say(os.Args[0], host, folder, os.Getenv("COLOUR"))
	text, err := os.ReadFile("/config/greeting")
	say(string(text), err)
	say(os.WriteFile("/config/greeting", nil, 0o644))
	_, err = os.ReadFile("/etc/missing")
	say(err)
	say(os.MkdirAll("/data/a/b", 0o755), os.WriteFile("/data/a/b/one", []byte("h\xffé"), 0o644))
	file, _ := os.OpenFile("/data/a/b/one", os.O_APPEND|os.O_WRONLY, 0)
	file.WriteString("!")
	file.Close()
	say(os.Rename("/data/a/b/one", "/data/a/two"))
	text, _ = os.ReadFile("/data/a/two")
	found, _ := filepath.Glob("/data/a/*")
	say(text, found, os.Remove("/data/a"))
	say(os.RemoveAll("/data/a"))
	found, _ = filepath.Glob("/data/*")
	say(found)
}

func watchFile(args []string) {
	for last := ""; ; time.Sleep(time.Second) {
		if text, _ := os.ReadFile(args[0]); string(text) != last {
			last = string(text)
			say(last)
		}
	}
}
