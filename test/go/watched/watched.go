// Package watched is a store in memory whose changes can be watched. The last part of the path that it opens names a bug to have.
package watched

import (
	"context"
	"path/filepath"
	"sync"
	"time"
)

type change struct{ key, value string }

type Store struct {
	sync.Mutex
	mistake string
	values  map[string]string
	// log has the change of each revision, from 1 on.
	log    []change
	oldest int64
}

func Open(_ context.Context, path string) (*Store, error) {
	return &Store{mistake: filepath.Base(path), values: map[string]string{}, log: []change{{}}}, nil
}

func (s *Store) Write(_ context.Context, key, value string) error {
	s.Lock()
	defer s.Unlock()
	s.values[key] = value
	s.log = append(s.log, change{key, value})
	return nil
}

func (s *Store) Delete(ctx context.Context, key string) error { return s.Write(ctx, key, "") }

func (s *Store) Read(_ context.Context, key string) (string, error) {
	s.Lock()
	defer s.Unlock()
	return s.values[key], nil
}

func (s *Store) Maintain(context.Context) error {
	s.Lock()
	defer s.Unlock()
	s.oldest = int64(len(s.log) - 1)
	return nil
}

func (s *Store) Watch(ctx context.Context, from int64, event func(revision int64, key, value string)) (int64, error) {
	for next := from; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		s.Lock()
		log, oldest := s.log, s.oldest
		s.Unlock()
		if next < oldest && s.mistake != "skips" {
			return oldest, nil
		}
		for next = max(next, oldest); next < int64(len(log)); next++ {
			// This shows only in a watch that outlasts many calls of its client.
			if s.mistake == "stalls" && next > from+30 {
				<-ctx.Done()
			}
			event(next, log[next].key, log[next].value)
		}
	}
	return 0, ctx.Err()
}
