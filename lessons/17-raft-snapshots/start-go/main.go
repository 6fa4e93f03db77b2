package main

func main() {
	Run(func(n *Node) { NewSnapshots(n) })
}
