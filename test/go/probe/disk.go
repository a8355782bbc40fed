package main

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/rand"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// shuffle makes random calls on the files of the working directory, and prints each result. Its argument is a seed.
func shuffle(args []string) {
	seed, _ := strconv.Atoi(args[0])
	r := rand.New(rand.NewSource(int64(seed)))
	name := func() string { return []string{"a", "b", "c", "a", "d", "e", "d/a", "d/b", "e/a", "d/e"}[r.Intn(10)] }
	size := func() int { return r.Intn([]int{10, 5000, 20000, 600000}[r.Intn(4)]) }
	data := func() []byte { b := make([]byte, 1+size()%9000); r.Read(b); return b }
	maybe := func(flag, oneIn int) int { return flag * (r.Intn(oneIn) / (oneIn - 1)) }
	fds := []int{-1, -1, -1, -1, -1}
	syscall.Umask(0o022)
	for range 1500 {
		slot, b := r.Intn(len(fds)), data()
		fd := fds[slot]
		var st syscall.Stat_t
		syscall.Fstat(fd, &st)
		// The sizes and positions of directories differ between file systems.
		call := r.Intn(22)
		if st.Mode&syscall.S_IFDIR != 0 && call < 14 {
			call = 0
		}
		fmt.Print(call, " ", slot, " ")
		switch call {
		case 0, 1:
			flags := min(2, r.Intn(5)) | maybe(os.O_APPEND, 4) | maybe(os.O_TRUNC, 6) | maybe(os.O_SYNC, 6)
			if r.Intn(4) > 0 {
				flags |= os.O_CREATE | maybe(os.O_EXCL, 6)
			}
			path := name()
			opened, err := syscall.Open(path, flags, 0o666)
			if say(path, flags, err); err == nil {
				syscall.Close(fd)
				fds[slot] = opened
			}
		case 2, 3:
			say(syscall.Write(fd, b))
		case 4:
			say(syscall.Pwrite(fd, b, int64(size())))
		case 5:
			n, err := syscall.Read(fd, b)
			say(n, err, crc32.ChecksumIEEE(b))
		case 6:
			n, err := syscall.Pread(fd, b, int64(size()))
			say(n, err, crc32.ChecksumIEEE(b))
		case 7:
			say(syscall.Seek(fd, int64(size()-100), r.Intn(3)))
		case 8:
			say(syscall.Ftruncate(fd, int64(size())))
		case 9:
			say(syscall.Fsync(fd), syscall.Fallocate(fd, 0, 0, int64(1+size())))
		case 10:
			say(st.Size, st.Mode, st.Nlink, syscall.Fchmod(fd, uint32(0o600|r.Intn(64))))
		case 11:
			say(syscall.Flock(fd, []int{syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN}[r.Intn(3)]|syscall.LOCK_NB))
		case 12:
			const setOwnLock = 37 // F_OFD_SETLK
			lock := syscall.Flock_t{Type: int16(r.Intn(3)), Start: r.Int63n(9), Len: r.Int63n(5)}
			say(syscall.FcntlFlock(uintptr(fd), setOwnLock, &lock))
		case 13:
			writes := maybe(syscall.PROT_WRITE, 2)
			mapped, err := syscall.Mmap(fd, 0, int(min(st.Size, 30000)), syscall.PROT_READ|writes, syscall.MAP_SHARED)
			if writes != 0 {
				copy(mapped[len(mapped)/2:], b)
			}
			syscall.Pwrite(fd, b, 7)
			say(err, crc32.ChecksumIEEE(mapped), syscall.Munmap(mapped))
		case 14, 15:
			from, to := name(), name()
			say(from, to, syscall.Rename(from, to))
		case 16:
			say(syscall.Unlink(name()))
		case 17:
			say(syscall.Mkdir([]string{"d", "e", "d/e"}[r.Intn(3)], 0o777))
		case 18:
			say(syscall.Rmdir(name()))
		case 19:
			if r.Intn(4) == 0 {
				fmt.Print(syscall.Symlink(name(), name()))
			}
			say(os.Readlink(name()))
		case 20:
			time.Sleep(time.Millisecond)
			tree(nil)
		case 21:
			other, err := syscall.Dup(fds[r.Intn(len(fds))])
			say(err, syscall.Close(fd))
			fds[slot] = other
		}
	}
	tree(nil)
}

// tree prints all that is in the working directory.
func tree([]string) {
	filepath.Walk(".", func(path string, info fs.FileInfo, _ error) error {
		if content, _ := os.ReadFile(path); path != "." {
			fmt.Print(path, " ", info.Mode(), " ", crc32.ChecksumIEEE(content), "; ")
		}
		return nil
	})
	say()
}

// save prints what three files have, and writes to them: with O_SYNC, with a sync, and without.
func save([]string) {
	for _, name := range []string{"cached", "flagged", "synced"} {
		content, _ := os.ReadFile(name)
		say(name, len(content))
		file, _ := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|map[string]int{"flagged": os.O_SYNC}[name], 0o600)
		file.WriteString("data")
		if name == "synced" {
			file.Sync()
		}
	}
	time.Sleep(time.Hour)
}

// almostSave prints the first byte of some files, and overwrites it in ways that look like a sync. Only "synced" is one.
func almostSave([]string) {
	mapping := func(file *os.File) []byte {
		mapped, _ := syscall.Mmap(int(file.Fd()), 0, 8192, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		mapped[0] = 'n'
		return mapped
	}
	msync := func(part []byte) {
		syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&part[0])), uintptr(len(part)), syscall.MS_SYNC)
	}
	ways := map[string]func(*os.File){
		"grown":     func(file *os.File) { file.Truncate(1 << 20) },
		"shrunk":    func(file *os.File) { file.Truncate(4096) },
		"allocated": func(file *os.File) { syscall.Fallocate(int(file.Fd()), 0, 0, 1<<20) },
		"mapped":    func(file *os.File) { msync(mapping(file)[4096:]) },
		"flagged": func(file *os.File) {
			other, _ := os.OpenFile(file.Name(), os.O_WRONLY|syscall.O_DSYNC, 0)
			other.WriteAt([]byte("n"), 4096)
		},
		"renamed": func(file *os.File) {
			other, _ := os.Create("new")
			syscall.Fallocate(int(other.Fd()), 0, 0, 4096)
			other.WriteString("n")
			os.Rename("new", file.Name())
		},
		"synced": func(file *os.File) {
			mapping(file)[0] = 's'
			syscall.Sync()
		},
	}
	for _, name := range []string{"synced", "allocated", "flagged", "grown", "mapped", "renamed", "shrunk"} {
		if content, err := os.ReadFile(name); err == nil {
			fmt.Printf("%s %q\n", name, content[:1])
			continue
		}
		file, _ := os.Create(name)
		file.WriteString(strings.Repeat("o", 8192))
		file.Sync()
		file.WriteAt([]byte("n"), 0)
		ways[name](file)
	}
	time.Sleep(time.Hour)
}

// overtake prints when another goroutine runs during a sync, and when that ends.
func overtake([]string) {
	time.Sleep(20 * time.Second)
	file, _ := os.Create("log")
	start := time.Now()
	time.AfterFunc(time.Second, func() { say("other", time.Since(start).Round(time.Second)) })
	say(errors.Unwrap(file.Sync()), time.Since(start).Round(time.Second))
}

// lock tries a lock, waits for it, and holds it for a while.
func lock([]string) {
	file, _ := os.OpenFile("lock", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	say(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
	err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX)
	content, _ := os.ReadFile("lock")
	say(err, len(content))
	time.Sleep(20 * time.Second)
	file.WriteString("x")
}

// relock shares a lock for a while, and then waits to have it alone.
func relock([]string) {
	file, _ := os.OpenFile("lock", os.O_CREATE|os.O_RDWR, 0o600)
	say(syscall.Flock(int(file.Fd()), syscall.LOCK_SH))
	time.Sleep(20 * time.Second)
	say(syscall.Flock(int(file.Fd()), syscall.LOCK_EX))
}

// outgrow maps much of a small file, which then grows.
func outgrow([]string) {
	say(os.Getenv("HOME"), syscall.Chroot("/"))
	file, _ := os.Create("db")
	mapped, _ := syscall.Mmap(int(file.Fd()), 0, 10<<30, syscall.PROT_READ, syscall.MAP_SHARED)
	file.WriteAt([]byte("new"), 1<<20)
	time.Sleep(20 * time.Second)
	say(string(mapped[1<<20:][:3]))
	file.Truncate(1 << 30)
}
