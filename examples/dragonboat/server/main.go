// A list on the unchanged dragonboat, with three members. POST appends to it, and GET reads it.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

type list struct{ text string }

func (l *list) Update(b []byte) (sm.Result, error) {
	l.text += " " + string(b)
	return sm.Result{}, nil
}

func (l *list) Lookup(any) (any, error) { return l.text, nil }
func (l *list) Close() error            { return nil }

func (l *list) SaveSnapshot(w io.Writer, _ sm.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := io.WriteString(w, l.text)
	return err
}

func (l *list) RecoverFromSnapshot(r io.Reader, _ []sm.SnapshotFile, _ <-chan struct{}) error {
	b, err := io.ReadAll(r)
	l.text = string(b)
	return err
}

// start joins the group as the member that the name of the pod gives.
func start() (*dragonboat.NodeHost, error) {
	name, _ := os.Hostname()
	id := uint64(name[3]-'0') + 1
	members := map[uint64]string{}
	for i := range uint64(3) {
		members[i+1] = fmt.Sprintf("db-%d.db:7000", i)
	}
	c := config.NodeHostConfig{NodeHostDir: "/data/n", RTTMillisecond: 200, RaftAddress: members[id], ListenAddress: "0.0.0.0:7000"}
	// The defaults are for thousands of groups.
	c.Expert.LogDB = config.GetTinyMemLogDBConfig()
	c.Expert.LogDB.Shards = 1
	c.Expert.Engine = config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 1, CloseShards: 1}
	h, err := dragonboat.NewNodeHost(c)
	if err != nil {
		return nil, err
	}
	member := config.Config{
		NodeID: id, ClusterID: 1, CheckQuorum: true, ElectionRTT: 10, HeartbeatRTT: 1,
		SnapshotEntries: 50, CompactionOverhead: 20,
	}
	return h, h.StartCluster(members, false, func(_, _ uint64) sm.IStateMachine { return &list{} }, member)
}

func main() {
	h, err := start()
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		ctx, stop := context.WithTimeout(context.Background(), 1500*time.Millisecond)
		defer stop()
		var text any = ""
		body, err := io.ReadAll(q.Body)
		if err == nil && q.Method == "POST" {
			_, err = h.SyncPropose(ctx, h.GetNoOPSession(1), body)
		} else if err == nil {
			text, err = h.SyncRead(ctx, 1, nil)
		}
		if err != nil {
			http.Error(w, err.Error(), 503)
		} else {
			fmt.Fprint(w, text)
		}
	})))
}
