// Plans and applies cluster.yaml, follows its rollout, and searches the logs. See docs/reference/api-clients.md.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"

	api "example.com/deploy/shoal/api/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	tls := must(credentials.NewClientTLSFromFile("ca.pem", "controller.shoal"))
	conn := must(grpc.NewClient(os.Getenv("SHOAL_SERVER"), grpc.WithTransportCredentials(tls)))
	ctx := metadata.AppendToOutgoingContext(context.Background(), "authorization", "Bearer "+os.Getenv("SHOAL_TOKEN"))

	spec := string(must(os.ReadFile("cluster.yaml")))
	specs := api.NewSpecsClient(conn)
	plan := must(specs.Plan(ctx, &api.SpecsPlanRequest{Spec: spec}))
	fmt.Println(plan.Text)
	applied := must(specs.Apply(ctx, &api.SpecsApplyRequest{Spec: spec, BasedOn: &plan.BasedOn}))

	events := must(api.NewRolloutsClient(conn).Watch(ctx, &api.RolloutsWatchRequest{Revision: &applied.Revision}))
	for event, err := events.Recv(); err != io.EOF; event, err = events.Recv() {
		if rollout := must(event, err).Rollout; rollout != nil {
			fmt.Println(rollout.Revision, rollout.Status)
		}
	}

	search := &api.LogsSearchRequest{Service: proto.String("web"), Search: proto.String("status=200")}
	for _, line := range must(api.NewLogsClient(conn).Search(ctx, search)).Lines {
		fmt.Println(line.At.AsTime(), line.Node, line.Line)
	}
}
