package main

func main() {
	Run(func(n *Node) { NewElection(n) })
}
