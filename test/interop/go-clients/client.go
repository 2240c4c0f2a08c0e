// Package client keeps what generated clients import in go.mod.
package client

import (
	_ "google.golang.org/grpc"
	_ "google.golang.org/protobuf/types/known/structpb"
)
