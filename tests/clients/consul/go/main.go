// Adapter of consul/api, in the line protocol of ../../README.md. Beside single calls it runs
// the cases of cases.go, which hold their own expectations.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"

	"github.com/hashicorp/consul/api"
)

type command struct {
	ID        int
	Op        string
	Server    string
	Host      string // of the caller, as a proxy names it
	Token     string
	Namespace string
	Archive   []byte
	Name      string
	Value     string
	Index     uint64
	On        bool
	Service   *api.AgentServiceRegistration
}

func run(c command) (any, error) {
	config := &api.Config{Address: c.Server, Token: c.Token, Namespace: c.Namespace,
		Transport: &http.Transport{}}
	defer config.Transport.CloseIdleConnections()
	client := must(api.NewClient(config))
	if c.Host != "" {
		client.AddHeader("X-Forwarded-For", c.Host)
	}
	switch c.Op {
	case "case":
		cases[c.Name](client)
		return true, nil
	case "cases":
		names := []string{}
		for name := range cases {
			names = append(names, name)
		}
		return names, nil
	case "register":
		return true, client.Agent().ServiceRegister(c.Service)
	case "deregister":
		return true, client.Agent().ServiceDeregister(c.Name)
	case "maintenance":
		return true, client.Agent().EnableServiceMaintenance(c.Name, "")
	case "ttl":
		return true, client.Agent().UpdateTTL(c.Name, "", c.Value)
	case "health":
		return first(client.Health().Service(c.Name, "", c.On, nil)), nil
	case "watch":
		entries, meta, err := client.Health().Service(c.Name, "", true, &api.QueryOptions{WaitIndex: c.Index})
		ok(err)
		return map[string]any{"entries": entries, "index": meta.LastIndex}, nil
	case "lock":
		session := first(client.Session().Create(&api.SessionEntry{TTL: "10m"}, nil))
		equal(first(client.KV().Acquire(&api.KVPair{Key: c.Name, Session: session}, nil)), true)
		return session, nil
	case "renew":
		return first(client.Session().Renew(c.Name, nil)), nil
	case "save":
		return io.ReadAll(first(client.Snapshot().Save(nil)))
	case "restore":
		return true, client.Snapshot().Restore(nil, bytes.NewReader(c.Archive))
	case "get":
		return first(client.KV().Get(c.Name, &api.QueryOptions{WaitIndex: c.Index})), nil
	case "cas":
		pair := &api.KVPair{Key: c.Name, Value: []byte(c.Value), ModifyIndex: c.Index}
		return first(client.KV().CAS(pair, nil)), nil
	case "delete-tree":
		return client.KV().DeleteTree(c.Name, nil)
	}
	return nil, fmt.Errorf("unknown operation %q", c.Op)
}

func answer(c command) (response map[string]any) {
	response = map[string]any{"id": c.ID}
	defer func() {
		if problem := recover(); problem != nil {
			response["error"] = fmt.Sprint(problem)
		}
	}()
	response["value"] = must(run(c))
	return response
}

func main() {
	var output sync.Mutex
	input := json.NewDecoder(os.Stdin)
	for input.More() {
		c := command{Server: os.Args[1]}
		ok(input.Decode(&c))
		go func() {
			line := must(json.Marshal(answer(c)))
			output.Lock()
			defer output.Unlock()
			fmt.Println(string(line))
		}()
	}
}
