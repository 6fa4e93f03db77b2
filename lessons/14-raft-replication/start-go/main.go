package main

func main() {
	Run(func(n *Node) { NewReplication(n) })
}
