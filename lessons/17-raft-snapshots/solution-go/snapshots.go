package main

import "encoding/json"

const appliedEntriesMax = 4

type SnapshotRequest struct {
	Term              int             `json:"term"`
	LastIncludedIndex int             `json:"last_included_index"`
	LastIncludedTerm  int             `json:"last_included_term"`
	Data              json.RawMessage `json:"data"`
}

type SnapshotReply struct {
	Term int `json:"term"`
}

type snapshotData struct {
	Values   map[int]int
	Sessions map[string]Session
}

type Snapshots struct {
	*Retries
}

func NewSnapshots(n *Node) *Snapshots {
	s := &Snapshots{NewRetries(n)}
	s.AfterCommit, s.AcceptEntries, s.SendAppend = s.compact, s.acceptAfterSnapshot, s.sendAppendOrSnapshot
	Handle(n, "install_snapshot", s.onInstallSnapshot)
	if s.Log.Start > 0 {
		s.load(s.Snapshot)
	}
	return s
}

func (s *Snapshots) load(snapshot json.RawMessage) {
	var data snapshotData
	must(json.Unmarshal(snapshot, &data))
	s.Snapshot, s.Values, s.Sessions, s.CommitIndex = snapshot, data.Values, data.Sessions, s.Log.Start
}

func (s *Snapshots) dropBefore(index int) {
	s.Log = Log{index, s.Log.From(index, len(s.Log.Entries))}
}

func (s *Snapshots) compact() {
	if s.CommitIndex-s.Log.Start >= appliedEntriesMax {
		s.Snapshot = encode(snapshotData{s.Values, s.Sessions})
		s.dropBefore(s.CommitIndex)
	}
}

// The entries up to the snapshot are committed, so this leader has the same.
func (s *Snapshots) acceptAfterSnapshot(request AppendRequest) bool {
	for request.PrevLogIndex < s.Log.Start {
		if len(request.Entries) == 0 {
			return true
		}
		request.PrevLogIndex, request.PrevLogTerm = request.PrevLogIndex+1, request.Entries[0].Term
		request.Entries = request.Entries[1:]
	}
	return s.acceptEntries(request)
}

func (s *Snapshots) sendAppendOrSnapshot(peer string) {
	if s.NextIndex[peer] > s.Log.Start {
		s.sendAppend(peer)
		return
	}
	request := SnapshotRequest{s.Term, s.Log.Start, s.Log.At(s.Log.Start).Term, s.Snapshot}
	Call(s.Node, peer, "install_snapshot", request, func(reply SnapshotReply) {
		s.observe(reply.Term)
		if s.Role == "leader" && request.Term == s.Term && reply.Term == s.Term {
			s.matched(peer, request.LastIncludedIndex)
		}
	})
}

func (s *Snapshots) onInstallSnapshot(request Request, body SnapshotRequest) {
	if index := body.LastIncludedIndex; s.follow(body.Term) && index > s.CommitIndex {
		if index <= s.Log.LastIndex() && s.Log.At(index).Term == body.LastIncludedTerm {
			s.dropBefore(index)
		} else {
			s.Log = Log{index, []Entry{{Term: body.LastIncludedTerm}}}
		}
		s.load(body.Data)
	}
	s.Reply(request, SnapshotReply{s.Term})
}
