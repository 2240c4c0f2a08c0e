// A gRPC server for the lab, like grpc-server-program.ts. PORT, NAME (its package) and FAULT configure it.
// Unlike that one, it has the health service, and ends its streams when it is asked to stop.
package main

import (
	"context"
	"log"
	"net"
	"os"
	"os/signal"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
)

var fault = os.Getenv("FAULT")

func get(stream grpc.ServerStream) error {
	if len(metadata.ValueFromIncomingContext(stream.Context(), "missing")) > 0 {
		return status.Error(codes.NotFound, "no such item")
	}
	switch fault {
	case "internal":
		return status.Error(codes.Internal, "broken")
	case "hang":
		<-stream.Context().Done()
		return nil
	}
	return stream.SendMsg(&emptypb.Empty{})
}

func list(stream grpc.ServerStream) error {
	for range 3 {
		if err := stream.SendMsg(&emptypb.Empty{}); err != nil {
			return err
		}
	}
	if fault == "late" {
		return status.Error(codes.DataLoss, "broken")
	}
	return nil
}

func method(name string, handle func(grpc.ServerStream) error) grpc.StreamDesc {
	handler := func(_ any, stream grpc.ServerStream) error {
		if err := stream.RecvMsg(&emptypb.Empty{}); err != nil {
			return err
		}
		return handle(stream)
	}
	return grpc.StreamDesc{StreamName: name, Handler: handler, ServerStreams: true}
}

func main() {
	stopping, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	watch := func(stream grpc.ServerStream) error {
		if err := stream.SendMsg(&emptypb.Empty{}); err != nil {
			return err
		}
		select {
		case <-stream.Context().Done():
			return nil
		case <-stopping.Done():
			return status.Error(codes.Unavailable, "restarting")
		}
	}

	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{
		ServiceName: os.Getenv("NAME") + ".Stock",
		Streams:     []grpc.StreamDesc{method("Get", get), method("List", list), method("Watch", watch)},
	}, nil)
	checks := health.NewServer()
	if fault == "unready" {
		checks.Shutdown()
	}
	healthpb.RegisterHealthServer(server, checks)

	listener, err := net.Listen("tcp", ":"+os.Getenv("PORT"))
	if err != nil {
		log.Fatal(err)
	}
	go server.Serve(listener)
	<-stopping.Done()
	server.GracefulStop()
}
