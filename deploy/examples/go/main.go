// Shop serves the content of its config, and calls other services by their names.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

var (
	name = flag.String("name", "shop", "name of this service")
	ip   = flag.String("ip", "127.0.0.1", "address at which other services reach it")
	port = flag.Uint64("port", 7001, "port to listen on")
)

func check(action string, err error) {
	if err != nil {
		log.Fatalf("cannot %s: %v", action, err)
	}
}

func connection() vo.NacosClientParam {
	client := constant.NewClientConfig(
		constant.WithUsername(os.Getenv("REGISTRY_USERNAME")),
		constant.WithPassword(os.Getenv("REGISTRY_PASSWORD")),
		constant.WithNotLoadCacheAtStart(true))
	scheme := "http"
	if ca := os.Getenv("REGISTRY_CA"); ca != "" {
		scheme = "https"
		client.TLSCfg = constant.TLSConfig{Appointed: true, Enable: true, CaFile: ca}
	}

	addresses := os.Getenv("REGISTRY_ADDRESS")
	if addresses == "" {
		addresses = "127.0.0.1:8848"
	}
	var servers []constant.ServerConfig
	for address := range strings.SplitSeq(addresses, ",") {
		host, digits, err := net.SplitHostPort(address)
		check("parse REGISTRY_ADDRESS", err)
		mainPort, err := strconv.ParseUint(digits, 10, 16)
		check("parse REGISTRY_ADDRESS", err)
		servers = append(servers, constant.ServerConfig{Scheme: scheme, IpAddr: host, Port: mainPort})
	}
	return vo.NacosClientParam{ClientConfig: client, ServerConfigs: servers}
}

func followConfig(greeting *atomic.Value) {
	configs, err := clients.NewConfigClient(connection())
	check("create the config client", err)
	config := vo.ConfigParam{DataId: *name + ".txt", Group: "DEFAULT_GROUP"}
	content, err := configs.GetConfig(config)
	check("read the config", err)
	greeting.Store(content)
	config.OnChange = func(_, _, _, changed string) { greeting.Store(changed) }
	check("listen to the config", configs.ListenConfig(config))
}

func call(naming naming_client.INamingClient, service string) ([]byte, error) {
	instance, err := naming.SelectOneHealthyInstance(vo.SelectOneHealthInstanceParam{ServiceName: service})
	if err != nil {
		return nil, err
	}
	address := net.JoinHostPort(instance.Ip, fmt.Sprint(instance.Port))
	client := http.Client{Timeout: 5 * time.Second}
	response, err := client.Get("http://" + address + "/greeting")
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s responded with %s", address, response.Status)
	}
	return io.ReadAll(response.Body)
}

func main() {
	flag.Parse()
	var greeting atomic.Value
	followConfig(&greeting)

	// Open the port first, because calls can arrive as soon as the instance is registered.
	listener, err := net.Listen("tcp", net.JoinHostPort(*ip, fmt.Sprint(*port)))
	check("listen", err)
	naming, err := clients.NewNamingClient(connection())
	check("create the naming client", err)
	_, err = naming.RegisterInstance(vo.RegisterInstanceParam{
		ServiceName: *name, Ip: *ip, Port: *port,
		Weight: 1, Enable: true, Healthy: true, Ephemeral: true,
	})
	check("register", err)

	http.HandleFunc("/greeting", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, greeting.Load())
	})
	http.HandleFunc("/call/", func(w http.ResponseWriter, r *http.Request) {
		body, err := call(naming, strings.TrimPrefix(r.URL.Path, "/call/"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		w.Write(body)
	})
	check("serve", http.Serve(listener, nil))
}
