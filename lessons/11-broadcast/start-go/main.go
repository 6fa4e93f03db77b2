package main

func main() {
	Run(func(n *Node) { NewBroadcast(n) })
}
