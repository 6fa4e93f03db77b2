// Messages, timers and a disk for a node. It runs in real time, and in Ordeal's virtual time.
//
// Everything runs on one goroutine, so a handler must never wait. Keep all state in what your start function
// creates. Take the time from Now and random numbers from Rand, and sort a map's keys before you loop over it.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

const callsKept = 10000

// Request says who sent a message, and how to reply to it.
type Request struct {
	Src  string
	Type string
	ID   int64
}

// None is a body without members of its own.
type None struct{}

// Node is one life of a node, from init to a crash.
type Node struct {
	Name       string
	Peers      []string // all other nodes
	Rand       *rand.Rand
	State      func() any // what the player shows; optional
	BeforeSend func()     // runs before each message leaves; optional

	virtual, logs bool
	now           int64 // milliseconds
	lastID        int64
	handlers      map[string]func(Request, []byte)
	calls         map[int64]func(Request, []byte)
	timers        []timer
	disk          map[string]json.RawMessage
}

type timer struct {
	name   string
	due    int64
	action func()
}

// Handle gives each message of this type to a function. T is a struct with the members of the body.
func Handle[T any](n *Node, kind string, handler func(Request, T)) {
	n.handlers[kind] = withBody(handler)
}

// Call sends a request and returns. onReply runs for each reply: late, twice or never.
func Call[T any](n *Node, dest, kind string, body any, onReply func(T)) {
	n.lastID++
	n.calls[n.lastID] = withBody(func(_ Request, reply T) { onReply(reply) })
	delete(n.calls, n.lastID-callsKept)
	n.send(dest, kind, `,"msg_id":`+strconv.FormatInt(n.lastID, 10), body)
}

// Send sends a message that needs no reply. The body is a struct or a map.
func (n *Node) Send(dest, kind string, body any) { n.send(dest, kind, "", body) }

// Reply answers with the request's type and "_ok".
func (n *Node) Reply(request Request, body any) {
	n.send(request.Src, request.Type+"_ok", `,"in_reply_to":`+strconv.FormatInt(request.ID, 10), body)
}

// Fail answers with one of Maelstrom's error codes.
func (n *Node) Fail(request Request, code int) {
	n.send(request.Src, "error", `,"in_reply_to":`+strconv.FormatInt(request.ID, 10), map[string]int{"code": code})
}

// Now is the time since some fixed moment.
func (n *Node) Now() time.Duration { return time.Duration(n.now) * time.Millisecond }

// SetTimer runs the action once. It replaces any timer of this name.
func (n *Node) SetTimer(name string, after time.Duration, action func()) {
	n.CancelTimer(name)
	n.timers = append(n.timers, timer{name, n.now + after.Milliseconds(), action})
}

// CancelTimer does nothing if there is no timer of this name.
func (n *Node) CancelTimer(name string) {
	for i := range n.timers {
		if n.timers[i].name == name {
			n.timers = append(n.timers[:i], n.timers[i+1:]...)
			return
		}
	}
}

// Read fills value with what Write has stored under the key. It returns false if there is nothing.
func (n *Node) Read(key string, value any) bool {
	data, found := n.disk[key]
	if found {
		must(json.Unmarshal(data, value))
	}
	return found
}

// Write stores any JSON, or deletes the key with nil. A crash may lose it until Sync has returned.
func (n *Node) Write(key string, value any) {
	data := encode(value)
	n.disk[key] = data
	if string(data) == "null" {
		delete(n.disk, key)
	}
	if n.virtual {
		fmt.Fprintf(output, "{\"write\":%s,\"value\":%s}\n", encode(key), data)
	}
}

// Sync makes all earlier writes durable. In real time, that needs a folder in the variable ORDEAL_DATA.
func (n *Node) Sync() {
	if n.virtual {
		output.WriteString("{\"sync\":true}\n")
	} else if os.Getenv("ORDEAL_DATA") != "" {
		file, err := os.Create(diskFile() + ".new")
		must(err)
		_, err = file.Write(encode(n.disk))
		must(err)
		must(file.Sync())
		must(file.Close())
		must(os.Rename(file.Name(), diskFile())) // A kill leaves the old file or the new one.
	}
}

// Note logs a line, which the player shows beside this node.
func (n *Node) Note(format string, values ...any) {
	if n.logs {
		fmt.Fprintf(os.Stderr, format+"\n", values...)
	}
}

// Measure reports a number of at least 0 to an experiment.
func (n *Node) Measure(name string, value float64) {
	if n.virtual {
		fmt.Fprintf(output, "{\"measure\":%s,\"value\":%s}\n", encode(name), encode(value))
	}
}

// Run calls start at each start of the node, and returns when the input ends.
func Run(start func(*Node)) {
	// More threads and frequent collections would only slow a search down.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(800)
	stdin := &pipe{number: 0}
	lines := bufio.NewScanner(stdin)
	lines.Buffer(make([]byte, 1<<16), 1<<30)
	var n *Node
	for lines.Scan() {
		n = take(n, lines.Bytes(), start)
		stdin.isRaw, stdout.isRaw = n.virtual, n.virtual
		if !n.virtual {
			runInRealTime(n, lines, start)
			return
		}
	}
}

// The rest is the protocol of virtual-time.md.

var stdout = &pipe{number: 1}
var output = bufio.NewWriterSize(stdout, 1<<16)

// In virtual time no other goroutine needs to run, and it is much faster to wait without telling the scheduler.
type pipe struct {
	number uintptr
	isRaw  bool
}

func (p *pipe) Read(data []byte) (int, error) {
	return p.transfer(syscall.SYS_READ, os.Stdin.Read, data)
}

func (p *pipe) Write(data []byte) (int, error) {
	written, err := p.transfer(syscall.SYS_WRITE, os.Stdout.Write, data)
	if err == nil && written < len(data) {
		_, err = p.Write(data[written:])
	}
	return len(data), err
}

func (p *pipe) transfer(call uintptr, usual func([]byte) (int, error), data []byte) (int, error) {
	if p.isRaw {
		count, _, problem := syscall.RawSyscall(call, p.number, uintptr(unsafe.Pointer(&data[0])), uintptr(len(data)))
		if problem == 0 && count > 0 {
			return int(count), nil
		}
	}
	return usual(data)
}

type input struct {
	Now   *int64
	Timer bool
	Src   string
	Body  struct {
		Type      string
		MsgID     int64  `json:"msg_id"`
		InReplyTo *int64 `json:"in_reply_to"`
	}
}

type initBody struct {
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Seed    int64
	Disk    map[string]json.RawMessage
	Debug   bool
}

// take returns the node's current life.
func take(n *Node, line []byte, start func(*Node)) *Node {
	var in input
	must(json.Unmarshal(line, &in))
	request := Request{in.Src, in.Body.Type, in.Body.MsgID}
	if request.Type == "init" {
		n = &Node{virtual: in.Now != nil, handlers: map[string]func(Request, []byte){}, calls: map[int64]func(Request, []byte){}}
		Handle(n, "init", func(request Request, body initBody) { n.begin(request, body, start) })
	}
	if n.now = realNow(); n.virtual {
		n.now = *in.Now
	}
	if in.Timer {
		n.fireTimer()
	} else if in.Body.InReplyTo == nil && n.handlers[request.Type] == nil {
		panic("no handler for the type " + request.Type)
	} else if in.Body.InReplyTo == nil {
		n.handlers[request.Type](request, line)
	} else if onReply := n.calls[*in.Body.InReplyTo]; onReply != nil {
		onReply(request, line)
	}
	if n.virtual {
		n.printDone()
	}
	must(output.Flush())
	return n
}

func (n *Node) begin(request Request, body initBody, start func(*Node)) {
	n.Name, n.disk, n.logs = body.NodeID, body.Disk, body.Debug || !n.virtual
	for _, name := range body.NodeIDs {
		if name != n.Name {
			n.Peers = append(n.Peers, name)
		}
	}
	if !n.virtual {
		body.Seed, n.disk = time.Now().UnixNano(), map[string]json.RawMessage{}
		if data, err := os.ReadFile(diskFile()); err == nil && os.Getenv("ORDEAL_DATA") != "" {
			must(json.Unmarshal(data, &n.disk))
		}
	}
	n.Rand = rand.New(rand.NewSource(body.Seed))
	// A reply can outlive a restart, and must not fit a request of the next life.
	n.lastID = n.Rand.Int63n(1 << 40)
	start(n)
	if n.virtual {
		n.Reply(request, map[string]bool{"virtual_time": true})
	} else {
		n.Reply(request, None{})
	}
}

func runInRealTime(n *Node, scanner *bufio.Scanner, start func(*Node)) {
	lines := make(chan []byte)
	go func() {
		for scanner.Scan() {
			lines <- append([]byte{}, scanner.Bytes()...)
		}
		close(lines)
	}()
	for {
		alarm := time.NewTimer(time.Hour)
		if next := n.nextTimer(); next != nil {
			alarm.Reset(time.Duration(next.due-realNow()) * time.Millisecond)
		}
		select {
		case line, open := <-lines:
			if !open {
				return
			}
			n = take(n, line, start)
		case <-alarm.C:
			take(n, []byte(`{"timer":true}`), start)
		}
		alarm.Stop()
	}
}

func (n *Node) nextTimer() (next *timer) {
	for i := range n.timers {
		if next == nil || n.timers[i].due < next.due {
			next = &n.timers[i]
		}
	}
	return next
}

func (n *Node) fireTimer() {
	if next := n.nextTimer(); next != nil && next.due <= n.now {
		action := next.action
		n.CancelTimer(next.name)
		action()
	}
}

func (n *Node) printDone() {
	output.WriteString(`{"done":true`)
	if next := n.nextTimer(); next != nil {
		output.WriteString(`,"timer":` + strconv.FormatInt(next.due, 10))
		if n.logs {
			fmt.Fprintf(output, `,"timer_name":%s`, encode(next.name))
		}
	}
	if n.logs && n.State != nil {
		fmt.Fprintf(output, `,"state":%s`, encode(n.State()))
	}
	output.WriteString("}\n")
}

func (n *Node) send(dest, kind, ids string, body any) {
	if n.BeforeSend != nil {
		n.BeforeSend()
	}
	members := string(encode(body)[1:])
	if members != "}" {
		ids += ","
	}
	output.WriteString(`{"src":` + strconv.Quote(n.Name) + `,"dest":` + strconv.Quote(dest) +
		`,"body":{"type":` + strconv.Quote(kind) + ids + members + "}\n")
}

func withBody[T any](handler func(Request, T)) func(Request, []byte) {
	return func(request Request, line []byte) {
		var message struct{ Body T }
		must(json.Unmarshal(line, &message))
		handler(request, message.Body)
	}
}

var processStart = time.Now()

func realNow() int64 { return time.Since(processStart).Milliseconds() }

func diskFile() string { return filepath.Join(os.Getenv("ORDEAL_DATA"), "disk.json") }

func encode(value any) []byte {
	data, err := json.Marshal(value)
	must(err)
	return data
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
