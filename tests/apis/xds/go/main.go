// gRPC's xDS client for Go. For each input line, it calls the target in its argument with that line
// as the header x-user, and prints the response or the status code.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	_ "google.golang.org/grpc/xds"
)

// textCodec replaces protobuf, because the backends respond with plain text.
type textCodec struct{}

func (textCodec) Name() string { return "text" }

func (textCodec) Marshal(from any) ([]byte, error) { return []byte(from.(string)), nil }

func (textCodec) Unmarshal(data []byte, to any) error {
	*to.(*string) = string(data)
	return nil
}

func call(channel *grpc.ClientConn, user string) string {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var name string
	err := channel.Invoke(metadata.AppendToOutgoingContext(ctx, "x-user", user),
		"/test.Backend/Name", "", &name, grpc.ForceCodec(textCodec{}))
	if err != nil {
		log.Print(err)
		return code.Code(status.Code(err)).String()
	}
	return name
}

func main() {
	channel, err := grpc.NewClient(os.Args[1],
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		fmt.Println(call(channel, input.Text()))
	}
}
