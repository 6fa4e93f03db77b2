package main

import "time"

// Totals are by node. Each has one writer and only grows, so the larger of two copies is the newer.
type Totals struct {
	Plus  map[string]int `json:"plus"`
	Minus map[string]int `json:"minus"`
}

type Counter struct {
	*Node
	Totals
}

func NewCounter(n *Node) *Counter {
	c := &Counter{n, Totals{map[string]int{}, map[string]int{}}}
	n.State = func() any { return c.Totals }
	Handle(n, "add", func(request Request, body struct{ Delta int }) {
		if body.Delta > 0 {
			c.Plus[n.Name] += body.Delta
		} else {
			c.Minus[n.Name] -= body.Delta
		}
		n.Reply(request, None{})
	})
	Handle(n, "read", func(request Request, _ None) { n.Reply(request, map[string]int{"value": sum(c.Plus) - sum(c.Minus)}) })
	Handle(n, "merge", func(_ Request, other Totals) {
		merge(c.Plus, other.Plus)
		merge(c.Minus, other.Minus)
	})
	c.gossip()
	return c
}

func (c *Counter) gossip() {
	c.SetTimer("gossip", 200*time.Millisecond, c.gossip)
	for _, peer := range c.Peers {
		c.Send(peer, "merge", c.Totals)
	}
}

func merge(own, other map[string]int) {
	for name, total := range other {
		if total > own[name] {
			own[name] = total
		}
	}
}

func sum(totals map[string]int) (all int) {
	for _, total := range totals {
		all += total
	}
	return all
}
