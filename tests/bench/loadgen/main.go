// loadgen puts one kind of load on one server and prints what it saw as JSON.
// Without -rate, each connection sends its next request when the last is answered.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"time"
)

type options struct {
	work     string
	http     string
	grpc     string
	conns    int
	seconds  float64
	keys     int
	groups   int
	value    int
	count    int
	rounds   int
	held     bool
	pid      string
	token    string
	user     string
	password string
	rate     float64
	then     float64
	retries  int
	services int
	shape    string
	shared   string
	dns      string
	xds      string
}

func (o options) duration() time.Duration { return time.Duration(o.seconds * float64(time.Second)) }

var scenarios = map[string]func(options) (result, error){
	"hold-services":       holdServices,
	"count-instances":     countInstances,
	"grpc-churn":          churn,
	"reconnect":           reconnect,
	"rollout-providers":   rolloutProviders,
	"rollout-subscribers": rolloutSubscribers,
	"bystanders":          bystanders,
	"memory-grpc-set":     memoryGRPCSet,
	"etcd-put":            etcdPut,
	"delay":               delayConnections,
	"mix":                 mix,
	"follow-config":       followConfig,
	"heartbeats":          heartbeats,
	"soak":                soak,
}

func run(o options) (result, error) {
	if scenario, found := scenarios[o.work]; found {
		return scenario(o)
	}
	switch o.work {
	case "fanout":
		return fanout(o)
	case "conflux-watch":
		return confluxWatch(o)
	case "apollo-polls":
		return apolloPolls(o)
	case "xds-fill":
		return xdsFill(o)
	case "xds-delta", "xds-sotw":
		return xdsFanout(o)
	case "redis-get", "redis-set":
		return redisLoad(o)
	case "idle-polls":
		return idlePolls(o)
	case "idle-grpc":
		return idleStreams(o)
	case "hold-instances":
		return holdInstances(o)
	case "grpc-query", "grpc-listen", "grpc-publish", "grpc-register":
		callers, err := grpcCallers(o)
		if err != nil {
			return result{}, err
		}
		defer closeAll(callers)
		return timedLoop(o, callers, o.keys)
	}
	work, err := httpWorkOf(o)
	if err != nil {
		return result{}, err
	}
	callers := httpCallers(o, work)
	defer closeAll(callers)
	keys := len(work.requests)
	switch {
	case o.work == "register-chunks":
		return registerChunks(o, callers), nil
	case o.count > 0:
		return countedLoop(o, callers, 0, o.count, keys), nil
	case o.work == "fill-configs", o.work == "fill-instances":
		return countedLoop(o, callers, 0, keys, keys), nil
	}
	return timedLoop(o, callers, keys)
}

func main() {
	var o options
	flag.StringVar(&o.work, "work", "", "http-get, http-list, http-register, http-beat, http-publish, "+
		"log-in, etcd-put, grpc-query, grpc-listen, grpc-publish, grpc-register, fanout, idle-polls, idle-grpc, "+
		"fill-configs, fill-instances, hold-instances, register-chunks, "+
		"memory-get, memory-set, memory-grpc-set, redis-get, redis-set, conflux-fetch, conflux-publish, conflux-watch, "+
		"apollo-configs, apollo-polls, xds-fill, xds-delta, xds-sotw, "+
		"consul-put, consul-get, consul-get-stale, consul-register, consul-health, hold-services, count-instances, grpc-churn, "+
		"reconnect, rollout-providers, rollout-subscribers, bystanders, mix, heartbeats, soak, follow-config, delay")
	flag.StringVar(&o.http, "http", "127.0.0.1:8848", "addresses of HTTP, with commas; connections take turns. Or that of Redis")
	flag.StringVar(&o.grpc, "grpc", "127.0.0.1:9848", "addresses of gRPC, with commas")
	flag.IntVar(&o.conns, "conns", 64, "connections")
	flag.Float64Var(&o.seconds, "seconds", 5, "how long")
	flag.IntVar(&o.keys, "keys", 10000, "configs or instances")
	flag.IntVar(&o.groups, "groups", 1, "groups that the configs of HTTP are spread over")
	flag.IntVar(&o.value, "value", 200, "bytes of a config's content")
	flag.IntVar(&o.count, "count", 0, "so many requests instead of -seconds")
	flag.IntVar(&o.rounds, "rounds", 10, "xds-delta, xds-sotw: changes")
	flag.BoolVar(&o.held, "held", false, "until stdin is closed instead of -seconds")
	flag.StringVar(&o.pid, "pid", "", "process IDs of the server, with commas, to report its CPU time")
	flag.StringVar(&o.token, "token", "", "access token that all requests show")
	flag.StringVar(&o.user, "user", "", "log-in: who")
	flag.StringVar(&o.password, "password", "", "log-in: by which password; apollo-polls: the token of the Open API")
	flag.Float64Var(&o.rate, "rate", 0, "requests per second, instead of a closed loop")
	flag.Float64Var(&o.then, "then", 0, "mix: requests per second in a second period of -seconds")
	flag.IntVar(&o.retries, "retries", 0, "mix: how often a refused call is repeated at once")
	flag.IntVar(&o.services, "services", services, "services of http-list, grpc-churn, hold-services and count-instances")
	flag.StringVar(&o.shape, "shape", "plain", "hold-services: plain, pods (an address and a metadata entry each) or dubbo (15 entries)")
	flag.StringVar(&o.shared, "shared", "", "soak: address of Apollo, Conflux and MemQuorum")
	flag.StringVar(&o.dns, "dns", "", "soak: address of DNS")
	flag.StringVar(&o.xds, "xds", "", "soak: address of xDS")
	flag.Parse()
	showToken(o.token)
	r, err := run(o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "loadgen:", err)
		os.Exit(1)
	}
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		fmt.Fprintln(os.Stderr, "loadgen:", err)
		os.Exit(1)
	}
}
