package main

import (
	"slices"

	"github.com/hashicorp/consul/api"
	"github.com/hashicorp/consul/api/watch"
)

type plan = map[string]any

// expectEvent starts a plan, makes the change after its first answer, and waits for one that shows it.
func expectEvent[T any](c *api.Client, what plan, change func(), shows func(T) bool) {
	running := must(watch.Parse(what))
	answers := make(chan T, 1000)
	running.Handler = func(_ uint64, result any) {
		value, _ := result.(T) // nil for a key that is not there
		answers <- value
	}
	go running.RunWithClientAndHclog(c, nil)
	defer running.Stop()
	equal(shows(next(answers)), false)
	change()
	for !shows(next(answers)) {
	}
}

func watchKeys(c *api.Client) {
	expectEvent(c, plan{"type": "key", "key": "go/watch/a"}, func() { put(c, "go/watch/a", "1") },
		func(pair *api.KVPair) bool { return pair != nil && string(pair.Value) == "1" })
	put(c, "go/watch/b", "2")
	expectEvent(c, plan{"type": "keyprefix", "prefix": "go/watch/"},
		func() { must(c.KV().Delete("go/watch/a", nil)) },
		func(pairs api.KVPairs) bool { return len(pairs) == 1 })
}

func watchCatalog(c *api.Client) {
	change := func(node, status string) func() {
		return func() { enter(c, node, "go-watch", status, "a") }
	}
	expectEvent(c, plan{"type": "services"}, change("w1", "passing"),
		func(services map[string][]string) bool { return services["go-watch"] != nil })
	expectEvent(c, plan{"type": "nodes"}, change("w2", "passing"), func(nodes []*api.Node) bool {
		return slices.ContainsFunc(nodes, func(node *api.Node) bool { return node.Node == "w2" })
	})
	expectEvent(c, plan{"type": "checks", "service": "go-watch"}, change("w1", "warning"),
		func(checks []*api.HealthCheck) bool { return checks[0].Status == "warning" })
	expectEvent(c, plan{"type": "service", "service": "go-watch", "passingonly": true},
		change("w1", "passing"),
		func(entries []*api.ServiceEntry) bool { return nodesOf(entries) == "w1 w2" })
	register := func(port int) {
		ok(c.Agent().ServiceRegister(&api.AgentServiceRegistration{Name: "go-hash", Port: port}))
	}
	register(80)
	expectEvent(c, plan{"type": "agent_service", "service_id": "go-hash"}, func() { register(81) },
		func(service *api.AgentService) bool { return service.Port == 81 })
}

func watchEvents(c *api.Client) {
	expectEvent(c, plan{"type": "event", "name": "go-watch"},
		func() { first(c.Event().Fire(&api.UserEvent{Name: "go-watch"}, nil)) },
		func(events []*api.UserEvent) bool { return len(events) == 1 })
}
