package main

// Log holds the entries from the index Start on. Of the first, only the term counts. Start is 0 until lab 17.
type Log struct {
	Start   int
	Entries []Entry
}

func (l *Log) LastIndex() int { return l.Start + len(l.Entries) - 1 }

func (l *Log) At(index int) Entry { return l.Entries[index-l.Start] }

// From returns a copy of at most count entries.
func (l *Log) From(index, count int) []Entry {
	entries := l.Entries[index-l.Start:]
	if len(entries) > count {
		entries = entries[:count]
	}
	return append([]Entry{}, entries...)
}

// Put replaces the entry at this index and all after it. The index may be one past the last.
func (l *Log) Put(index int, entry Entry) { l.Entries = append(l.Entries[:index-l.Start], entry) }
