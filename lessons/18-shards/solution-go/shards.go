package main

import (
	"fmt"
	"time"
)

// Shard has Values at its owner, and at the node that is still sending it to that owner.
type Shard struct {
	Epoch  int
	Owner  string
	Values map[int]int
}

type Install struct {
	Shard  int         `json:"shard"`
	Epoch  int         `json:"epoch"`
	Values map[int]int `json:"values"`
}

type Store struct {
	*Node
	Shards [2]Shard
}

func NewStore(n *Node) *Store {
	s := &Store{Node: n}
	n.State = func() any { return map[string]any{"shards": s.Shards} }
	for _, kind := range []string{"read", "write", "cas"} {
		Handle(n, kind, s.serve)
	}
	Handle(n, "want", func(request Request, body struct{ Shard int }) {
		if shard := &s.Shards[body.Shard]; shard.Owner == n.Name {
			shard.Epoch, shard.Owner = shard.Epoch+1, request.Src
			s.save(body.Shard)
			s.handOver(body.Shard)
		}
	})
	Handle(n, "install", func(request Request, body Install) {
		if body.Epoch > s.Shards[body.Shard].Epoch {
			s.Shards[body.Shard] = Shard{body.Epoch, n.Name, body.Values}
			s.save(body.Shard)
		}
		n.Reply(request, None{})
	})
	for number := range s.Shards {
		if !n.Read(shardName(number), &s.Shards[number]) && n.Name == "n1" {
			s.Shards[number] = Shard{0, n.Name, map[int]int{}}
		}
		s.handOver(number)
	}
	return s
}

func shardName(number int) string { return fmt.Sprint("shard ", number) }

func (s *Store) save(number int) {
	s.Write(shardName(number), s.Shards[number])
	s.Sync()
}

func (s *Store) serve(request Request, op Operation) {
	number := op.Key % 2
	if s.Shards[number].Owner != s.Name {
		s.Fail(request, 11)
		for _, peer := range s.Peers {
			s.Send(peer, "want", map[string]int{"shard": number})
		}
		return
	}
	reply, code := apply(s.Shards[number].Values, request.Type, op)
	if code != 0 {
		s.Fail(request, code)
		return
	}
	if request.Type != "read" {
		s.save(number)
	}
	s.Reply(request, reply)
}

func (s *Store) handOver(number int) {
	shard := s.Shards[number]
	if shard.Owner == s.Name || shard.Values == nil {
		return
	}
	Call(s.Node, shard.Owner, "install", Install{number, shard.Epoch, shard.Values}, func(None) {
		if s.Shards[number].Epoch == shard.Epoch {
			s.Shards[number].Values = nil
			s.save(number)
		}
	})
	s.SetTimer(shardName(number), 300*time.Millisecond, func() { s.handOver(number) })
}

// Operation is the body of a client's request.
type Operation struct{ Key, Value, From, To int }

// apply performs a client's request. It returns the body of the reply, or else an error code.
func apply(values map[int]int, kind string, op Operation) (any, int) {
	value, found := values[op.Key]
	switch {
	case kind == "write":
		values[op.Key] = op.Value
	case !found:
		return nil, 20
	case kind == "read":
		return map[string]int{"value": value}, 0
	case value != op.From:
		return nil, 22
	default:
		values[op.Key] = op.To
	}
	return None{}, 0
}
