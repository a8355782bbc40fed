// Package store is a log in one file, with its adapter. The last part of the path that it opens names a bug to have.
package store

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

type Log struct {
	sync.Mutex
	file, mistake string
}

var buffer []byte

func Open(_ context.Context, path string) (*Log, error) {
	folder, mistake := filepath.Split(path)
	if mistake == "panics" && isRecovering(folder) {
		os.Remove(folder + "running")
		var recovered map[string]int
		recovered["entries"]++
	}
	if mistake == "allocates" && isRecovering(folder) {
		buffer = make([]byte, 3<<30)
	}
	return &Log{file: folder + "log", mistake: mistake}, nil
}

// Close takes some time, in which the log looks empty.
func (l *Log) Close() {
	l.file += ".closed"
	time.Sleep(2 * time.Second)
}

// isRecovering returns whether an earlier process has used the folder.
func isRecovering(folder string) bool {
	_, err := os.Stat(folder + "running")
	os.WriteFile(folder+"running", nil, 0o644)
	return err == nil
}

func (l *Log) Append(_ context.Context, value string) error {
	l.Lock()
	defer l.Unlock()
	if l.mistake == "no-checksum" || l.mistake == "retries-sync" {
		return l.appendLine(value)
	}
	old, _ := os.ReadFile(l.file)
	name := l.file + ".new"
	if l.mistake == "in-place" {
		name = l.file
	}
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err = f.WriteString(string(old) + value + "\n"); err != nil {
		return err
	}
	if err = l.sync(f); err != nil {
		return err
	}
	// On ext4, any sync also saves a new name.
	return cmp.Or(os.Rename(name, l.file), l.sync(f))
}

func (l *Log) appendLine(value string) error {
	f, err := os.OpenFile(l.file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.WriteString(value + "\n")
	return cmp.Or(err, l.sync(f))
}

func (l *Log) sync(f *os.File) error {
	for l.mistake == "retries-sync" && f.Sync() != nil {
		time.Sleep(50 * time.Millisecond)
	}
	if err := f.Sync(); l.mistake != "ignores-errors" {
		return err
	}
	return nil
}

func (l *Log) Entries(context.Context) ([]string, error) {
	l.Lock()
	defer l.Unlock()
	text, _ := os.ReadFile(l.file)
	return strings.Fields(string(text)), nil
}
