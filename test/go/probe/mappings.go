package main

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"runtime"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

func mapFile(name string, size int) (*os.File, []byte) {
	file, _ := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o600)
	file.Truncate(int64(size))
	mapped, _ := syscall.Mmap(int(file.Fd()), 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	return file, mapped
}

// sparse writes to a large mapping in each way that Go has, far apart, and prints what the file has there.
func sparse([]string) {
	const apart = 16 << 20
	type record struct {
		head [5000]byte
		tail float64
	}
	file, mapped := mapFile("log", 2<<30)
	os.WriteFile("text", []byte("from a file"), 0o600)
	ways := []func(part []byte){
		func(part []byte) { part[7] = 1 },
		func(part []byte) { binary.LittleEndian.PutUint64(part[4092:], 1<<63|1) },
		func(part []byte) { copy(part[100:], fmt.Sprint(make([]int, 5000))) },
		func(part []byte) { file.WriteAt([]byte("cleared"), 3*apart); clear(part[:4]) },
		func(part []byte) { atomic.AddInt64((*int64)(unsafe.Pointer(&part[8])), 3) },
		func(part []byte) { (*record)(unsafe.Pointer(&part[0])).tail = float64(len(part) / len(os.Args[1])) },
		func(part []byte) { *(*record)(unsafe.Pointer(&part[0])) = record{tail: 1} },
		func(part []byte) { text, _ := os.Open("text"); text.Read(part) },
	}
	found := make([]byte, 16384)
	for i, write := range ways {
		// The collector meets a pointer with more than 32 bits.
		runtime.GC()
		write(mapped[i*apart:])
		file.ReadAt(found, int64(i*apart))
		say(i, crc32.ChecksumIEEE(found), crc32.ChecksumIEEE(mapped[i*apart:][:len(found)]))
	}
	rand.Read(mapped[9*apart:][:32])
	file.ReadAt(found, 9*apart)
	say("random", string(found[:32]) == string(mapped[9*apart:][:32]))
	const mayMove = 1
	moved, _, _ := syscall.Syscall6(syscall.SYS_MREMAP, uintptr(unsafe.Pointer(&mapped[0])), 2<<30, 8192, mayMove, 0, 0)
	(*[8192]byte)(unsafe.Pointer(moved))[5000]++
	file.ReadAt(found, 0)
	say("moved", found[7], found[5000])
}

// bus maps 1 GiB, and uses it after 5 s. Its arguments are "read" or "write", the size of the file, and the places.
func bus(args []string) {
	file, mapped := mapFile("log", 1<<30)
	size, _ := strconv.Atoi(args[1])
	file.Truncate(int64(size))
	mapped[0] = 1
	time.Sleep(5 * time.Second)
	for _, arg := range args[2:] {
		at, _ := strconv.Atoi(arg)
		if args[0] == "write" {
			mapped[at] = 2
		}
		say(at, mapped[at])
	}
}
