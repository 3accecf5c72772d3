// A control plane on go-control-plane's linear caches, as a peer for tools/bench --xds. It accepts
// Nacos' request to register an instance, so that one generator can load it and Muster.
package main

import (
	"context"
	"flag"
	"log"
	"net"
	"net/http"
	"runtime/debug"
	"strconv"
	"sync"
	"time"

	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpoint "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	discovery "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"
	"github.com/envoyproxy/go-control-plane/pkg/server/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/durationpb"
)

type registry struct {
	sync.Mutex
	instances           map[string][]*endpoint.LbEndpoint
	clusters, endpoints *cache.LinearCache
}

func clusterOf(service string) *cluster.Cluster {
	return &cluster.Cluster{
		Name:                 service,
		ConnectTimeout:       durationpb.New(5 * time.Second),
		ClusterDiscoveryType: &cluster.Cluster_Type{Type: cluster.Cluster_EDS},
		EdsClusterConfig: &cluster.Cluster_EdsClusterConfig{EdsConfig: &core.ConfigSource{
			ConfigSourceSpecifier: &core.ConfigSource_Ads{}}}}
}

func endpointAt(ip string, port uint32) *endpoint.LbEndpoint {
	socket := &core.SocketAddress{Address: ip, PortSpecifier: &core.SocketAddress_PortValue{PortValue: port}}
	return &endpoint.LbEndpoint{
		HealthStatus: core.HealthStatus_HEALTHY,
		HostIdentifier: &endpoint.LbEndpoint_Endpoint{Endpoint: &endpoint.Endpoint{
			Address: &core.Address{Address: &core.Address_SocketAddress{SocketAddress: socket}}}}}
}

func (r *registry) add(service string, one *endpoint.LbEndpoint) error {
	r.Lock()
	defer r.Unlock()
	all := append(r.instances[service], one)
	r.instances[service] = all
	if len(all) == 1 {
		if err := r.clusters.UpdateResource(service, clusterOf(service)); err != nil {
			return err
		}
	}
	return r.endpoints.UpdateResource(service, &endpoint.ClusterLoadAssignment{
		ClusterName: service, Endpoints: []*endpoint.LocalityLbEndpoints{{LbEndpoints: all}}})
}

func (r *registry) register(to http.ResponseWriter, asked *http.Request) {
	port, err := strconv.ParseUint(asked.FormValue("port"), 10, 16)
	if err == nil {
		err = r.add(asked.FormValue("serviceName"), endpointAt(asked.FormValue("ip"), uint32(port)))
	}
	if err != nil {
		http.Error(to, err.Error(), http.StatusBadRequest)
		return
	}
	to.Write([]byte("ok"))
}

func main() {
	httpAddress := flag.String("http", "127.0.0.1:8848", "address for registrations")
	grpcAddress := flag.String("grpc", "127.0.0.1:15010", "address for xDS")
	flag.Parse()
	r := &registry{instances: map[string][]*endpoint.LbEndpoint{},
		clusters:  cache.NewLinearCache(resource.ClusterType),
		endpoints: cache.NewLinearCache(resource.EndpointType)}
	both := &cache.MuxCache{
		Classify:      func(asked *cache.Request) string { return asked.TypeUrl },
		ClassifyDelta: func(asked *cache.DeltaRequest) string { return asked.TypeUrl },
		Caches: map[string]cache.Cache{
			resource.ClusterType: r.clusters, resource.EndpointType: r.endpoints}}
	rpc := grpc.NewServer()
	discovery.RegisterAggregatedDiscoveryServiceServer(rpc, server.NewServer(context.Background(), both, nil))
	listener, err := net.Listen("tcp", *grpcAddress)
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(rpc.Serve(listener)) }()
	http.HandleFunc("/nacos/v1/ns/instance", r.register)
	// Garbage is not counted as the peer's memory.
	http.HandleFunc("/collect-garbage", func(http.ResponseWriter, *http.Request) { debug.FreeOSMemory() })
	log.Fatal(http.ListenAndServe(*httpAddress, nil))
}
