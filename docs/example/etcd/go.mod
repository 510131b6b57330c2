module etcd

go 1.27

require (
	boundedqueue v0.0.0
	go.etcd.io/raft/v3 v3.7.0
)

require google.golang.org/protobuf v1.36.12 // indirect

// The directory that contains tla.go. In your own project, copy that file instead.
replace boundedqueue => ../../../languages/go
