package main

import (
	"bytes"
	"io"
	"math"
	"strings"
	"time"

	"github.com/hashicorp/consul/api"
)

// All but "snapshot" may run side by side. The client has a management token.
var cases = map[string]func(*api.Client){
	"kv": keys, "cas": cas, "lock": lock, "semaphore": semaphore, "sessions": sessions,
	"transactions": transactions, "catalog": catalog, "filters": filters, "blocking": blocking,
	"agent_checks": agentChecks, "prepared_queries": preparedQueries, "events": events,
	"acl": acl, "operator": operator, "config_entries": configEntries, "snapshot": snapshot,
	"watch_keys": watchKeys, "watch_catalog": watchCatalog, "watch_events": watchEvents,
}

func put(c *api.Client, key, value string) {
	must(c.KV().Put(&api.KVPair{Key: key, Value: []byte(value)}, nil))
}

func get(c *api.Client, key string) *api.KVPair { return first(c.KV().Get(key, nil)) }

func enter(c *api.Client, node, service, status string, tags ...string) {
	must(c.Catalog().Register(&api.CatalogRegistration{
		Node: node, Address: "127.0.9.1", NodeMeta: map[string]string{"rack": node},
		Service: &api.AgentService{ID: service, Service: service, Port: 80, Tags: tags,
			Meta: map[string]string{"at": node}},
		Check: &api.AgentCheck{CheckID: "up", Name: "up", ServiceID: service, Status: status},
	}, nil))
}

func nodesOf(entries []*api.ServiceEntry) string {
	names := []string{}
	for _, entry := range entries {
		names = append(names, entry.Node.Node)
	}
	return strings.Join(names, " ")
}

func keys(c *api.Client) {
	odd := &api.KVPair{Key: "go/kv/a b/100%+?#/键", Value: []byte{0, 255, 10}, Flags: math.MaxUint64}
	must(c.KV().Put(odd, nil))
	read := get(c, odd.Key)
	equal([]any{read.Key, read.Value, read.Flags}, []any{odd.Key, odd.Value, odd.Flags})
	big := strings.Repeat("x", 512<<10)
	put(c, "go/kv/big", big)
	equal(string(get(c, "go/kv/big").Value) == big, true)
	equal(first(c.KV().Keys("go/kv/", "/", nil)), []string{"go/kv/a b/", "go/kv/big"})
	equal(len(first(c.KV().List("go/kv/", &api.QueryOptions{RequireConsistent: true}))), 2)
	must(c.KV().DeleteTree("go/kv/", nil))
	equal(get(c, odd.Key), nil)
}

func cas(c *api.Client) {
	pair := &api.KVPair{Key: "go/cas", Value: []byte("1")}
	equal(first(c.KV().CAS(pair, nil)), true)
	equal(first(c.KV().CAS(pair, nil)), false)
	pair = get(c, pair.Key)
	pair.Value = []byte("2")
	equal(first(c.KV().CAS(pair, nil)), true)
	equal(first(c.KV().DeleteCAS(pair, nil)), false)
	equal(first(c.KV().DeleteCAS(get(c, pair.Key), nil)), true)
}

// takeLater takes a lock or a slot in the background; nil comes if that fails.
func takeLater(take func(<-chan struct{}) (<-chan struct{}, error)) <-chan (<-chan struct{}) {
	taken := make(chan (<-chan struct{}), 1)
	go func() {
		lost, _ := take(nil)
		taken <- lost
	}()
	return taken
}

func lock(c *api.Client) {
	holder := must(c.LockKey("go/lock"))
	must(holder.Lock(nil))
	taken := takeLater(must(c.LockKey("go/lock")).Lock)
	hasty := must(c.LockOpts(&api.LockOptions{Key: "go/lock", LockTryOnce: true,
		LockWaitTime: 300 * time.Millisecond}))
	equal(must(hasty.Lock(nil)), nil)
	equal(len(taken), 0)
	ok(holder.Unlock())
	lost := next(taken)
	equal(get(c, "go/lock").LockIndex, 2)
	must(c.Session().Destroy(get(c, "go/lock").Session, nil))
	next(lost)
	ok(holder.Destroy())
}

func semaphore(c *api.Client) {
	slot := func() *api.Semaphore { return must(c.SemaphorePrefix("go/slots", 2)) }
	one, two, three := slot(), slot(), slot()
	must(one.Acquire(nil))
	must(two.Acquire(nil))
	taken := takeLater(three.Acquire)
	hasty := must(c.SemaphoreOpts(&api.SemaphoreOptions{Prefix: "go/slots", Limit: 2,
		SemaphoreTryOnce: true, SemaphoreWaitTime: 300 * time.Millisecond}))
	equal(must(hasty.Acquire(nil)), nil)
	equal(len(taken), 0)
	ok(one.Release())
	equal(next(taken) != nil, true)
	ok(two.Release())
	ok(three.Release())
	ok(one.Destroy())
}

func sessions(c *api.Client) {
	id := first(c.Session().Create(&api.SessionEntry{Name: "go", TTL: "3s", Behavior: "delete",
		LockDelay: time.Second}, nil))
	equal(first(c.KV().Acquire(&api.KVPair{Key: "go/session", Session: id}, nil)), true)
	equal(first(c.Session().Renew(id, nil)).LockDelay, time.Second)
	equal(first(c.Session().Info(id, nil)).Node, must(c.Agent().NodeName()))
	eventually(func() bool { return get(c, "go/session") == nil })
	equal(first(c.Session().Renew(id, nil)), nil)
}

func transactions(c *api.Client) {
	done, answer, _, err := c.Txn().Txn(api.TxnOps{
		{KV: &api.KVTxnOp{Verb: api.KVSet, Key: "go/txn", Value: []byte("1")}},
		{KV: &api.KVTxnOp{Verb: api.KVGet, Key: "go/txn"}},
		{Node: &api.NodeTxnOp{Verb: api.NodeSet, Node: api.Node{Node: "txn", Address: "127.0.9.2"}}},
		{Service: &api.ServiceTxnOp{Verb: api.ServiceSet, Node: "txn",
			Service: api.AgentService{ID: "go-txn", Service: "go-txn", Port: 80}}},
		{Check: &api.CheckTxnOp{Verb: api.CheckSet,
			Check: api.HealthCheck{Node: "txn", CheckID: "up", Name: "up", Status: "passing"}}},
	}, nil)
	ok(err)
	equal([]any{done, len(answer.Results)}, []any{true, 5})
	equal(string(answer.Results[1].KV.Value), "1")
	equal(answer.Results[4].Check.ModifyIndex, answer.Results[0].KV.ModifyIndex)
	equal(nodesOf(first(c.Health().Service("go-txn", "", true, nil))), "txn")
	done, answer, _, err = c.Txn().Txn(api.TxnOps{
		{KV: &api.KVTxnOp{Verb: api.KVSet, Key: "go/txn", Value: []byte("2")}},
		{KV: &api.KVTxnOp{Verb: api.KVCheckNotExists, Key: "go/txn"}},
	}, nil)
	ok(err)
	equal([]any{done, answer.Errors[0].OpIndex}, []any{false, 1})
	equal(string(get(c, "go/txn").Value), "1")
}

func catalog(c *api.Client) {
	enter(c, "shelf", "go-catalog", "passing", "a")
	equal(must(c.Catalog().Datacenters()), []string{"dc1"})
	equal(first(c.Catalog().Services(nil))["go-catalog"], []string{"a"})
	equal(first(c.Catalog().Service("go-catalog", "a", nil))[0].ServiceMeta["at"], "shelf")
	equal(first(c.Catalog().Node("shelf", nil)).Services["go-catalog"].Port, 80)
	equal(len(first(c.Catalog().NodeServiceList("shelf", nil)).Services), 1)
	inRack := &api.QueryOptions{NodeMeta: map[string]string{"rack": "shelf"}}
	equal(len(first(c.Catalog().Nodes(inRack))), 1)
	must(c.Catalog().Deregister(&api.CatalogDeregistration{Node: "shelf"}, nil))
	equal(first(c.Catalog().Node("shelf", nil)), nil)
}

func filters(c *api.Client) {
	enter(c, "f1", "go-filter", "passing", "a")
	enter(c, "f2", "go-filter", "warning", "a", "b")
	enter(c, "f3", "go-filter", "critical")
	for filter, nodes := range map[string]string{
		`"b" in Service.Tags`:                                          "f2",
		`Service.Tags is empty or Service.Meta.at == "f1"`:             "f1 f3",
		`Node.Node matches "f[12]" and not Checks.Status == "passing"`: "f2",
		`Service.Port != 80`:                                           "",
	} {
		found := first(c.Health().Service("go-filter", "", false, &api.QueryOptions{Filter: filter}))
		equal(filter+": "+nodesOf(found), filter+": "+nodes)
	}
	_, _, err := c.Catalog().Nodes(&api.QueryOptions{Filter: "Nothing == 1"})
	equal(err != nil, true)
}

func blocking(c *api.Client) {
	enter(c, "b1", "go-blocking", "passing")
	enter(c, "b2", "go-blocking", "passing")
	_, before, err := c.Health().Service("go-blocking", "", true, nil)
	ok(err)
	woken := make(chan string, 1)
	go func() {
		found, _, _ := c.Health().Service("go-blocking", "", true,
			&api.QueryOptions{WaitIndex: before.LastIndex})
		woken <- nodesOf(found)
	}()
	_, after, err := c.Health().Service("go-blocking", "", true,
		&api.QueryOptions{WaitIndex: before.LastIndex, WaitTime: 300 * time.Millisecond})
	ok(err)
	equal(after.LastIndex, before.LastIndex)
	enter(c, "b3", "go-other", "passing")
	enter(c, "b1", "go-blocking", "critical")
	equal(next(woken), "b2")
}

func agentChecks(c *api.Client) {
	agent := c.Agent()
	status := func() string { return first(agent.AgentHealthServiceByID("go-agent")) }
	ok(agent.ServiceRegister(&api.AgentServiceRegistration{Name: "go-agent", Port: 80,
		Check: &api.AgentServiceCheck{TTL: "10m"}}))
	equal(status(), "critical")
	ok(agent.UpdateTTL("service:go-agent", "fine", "pass"))
	equal(status(), "passing")
	equal(must(agent.Checks())["service:go-agent"].Output, "fine")
	ok(agent.CheckRegister(&api.AgentCheckRegistration{Name: "go-more", ServiceID: "go-agent",
		TTL: "10m", Status: "warning"}))
	equal(status(), "warning")
	ok(agent.CheckDeregister("go-more"))
	ok(agent.EnableServiceMaintenance("go-agent", "repair"))
	equal(status(), "critical")
	ok(agent.DisableServiceMaintenance("go-agent"))
	equal(status(), "passing")
	equal(first(agent.Service("go-agent", nil)).Port, 80)
	ok(agent.ServiceDeregister("go-agent"))
	equal(must(agent.Services())["go-agent"], nil)
}

func preparedQueries(c *api.Client) {
	enter(c, "q1", "go-query", "passing")
	enter(c, "q2", "go-query", "warning")
	queries := c.PreparedQuery()
	query := &api.PreparedQueryDefinition{Name: "any-",
		Template: api.QueryTemplate{Type: "name_prefix_match"},
		Service:  api.ServiceQuery{Service: "${name.suffix}"}}
	query.ID = first(queries.Create(query, nil))
	equal(len(first(queries.Execute("any-go-query", nil)).Nodes), 2)
	query.Service.OnlyPassing = true
	must(queries.Update(query, nil))
	equal(len(first(queries.Execute("any-go-query", nil)).Nodes), 1)
	equal(first(queries.Get(query.ID, nil))[0].Name, "any-")
	must(queries.Delete(query.ID, nil))
	equal(len(first(queries.List(nil))), 0)
}

func events(c *api.Client) {
	id := first(c.Event().Fire(&api.UserEvent{Name: "go-event", Payload: []byte("x")}, nil))
	eventually(func() bool { return len(first(c.Event().List("go-event", nil))) == 1 })
	listed, meta, err := c.Event().List("go-event", nil)
	ok(err)
	equal(string(listed[0].Payload), "x")
	equal(meta.LastIndex, c.Event().IDToIndex(id))
}

func acl(c *api.Client) {
	policy := first(c.ACL().PolicyCreate(&api.ACLPolicy{Name: "go",
		Rules: `key_prefix "go/acl/own" { policy = "write" }`}, nil))
	role := first(c.ACL().RoleCreate(&api.ACLRole{Name: "go",
		Policies: []*api.ACLLink{{ID: policy.ID}}}, nil))
	token := first(c.ACL().TokenCreate(&api.ACLToken{Roles: []*api.ACLLink{{Name: role.Name}},
		ExpirationTTL: time.Hour}, nil))
	may := func(key string) bool {
		_, err := c.KV().Put(&api.KVPair{Key: key}, &api.WriteOptions{Token: token.SecretID})
		equal(err == nil || strings.Contains(err.Error(), "403"), true)
		return err == nil
	}
	equal([]bool{may("go/acl/own"), may("go/acl/other")}, []bool{true, false})
	put(c, "go/acl/other", "x")
	as := &api.QueryOptions{Token: token.SecretID}
	equal(first(c.ACL().TokenReadSelf(as)).ExpirationTime.After(time.Now()), true)
	listed, meta, err := c.KV().List("go/acl/", as)
	ok(err)
	equal([]any{len(listed), meta.ResultsFilteredByACLs}, []any{1, true})
	equal(first(c.ACL().PolicyReadByName("go", nil)).Rules, policy.Rules)
	equal(len(first(c.ACL().TokenList(nil))), 3)
	must(c.ACL().TokenDelete(token.AccessorID, nil))
	equal(may("go/acl/own"), false)
}

func operator(c *api.Client) {
	leader := must(c.Status().Leader())
	equal(must(c.Status().Peers()), []string{leader})
	equal(must(c.Operator().RaftGetConfiguration(nil)).Servers[0].Address, leader)
	equal(must(c.Agent().Members(false))[0].IsConsulServer(), true)
	eventually(func() bool { return must(c.Operator().AutopilotServerHealth(nil)).Healthy })
	must(c.Operator().AutopilotGetConfiguration(nil))
	must(c.Agent().Metrics())
	first(c.Coordinate().Nodes(nil))
	must(c.Operator().AutopilotState(nil))
	equal(first(c.Operator().Usage(nil)).Usage["dc1"].Nodes > 0, true)
}

func snapshot(c *api.Client) {
	put(c, "go/snapshot/kept", "old")
	archive := must(io.ReadAll(first(c.Snapshot().Save(nil))))
	put(c, "go/snapshot/kept", "new")
	put(c, "go/snapshot/later", "new")
	// A reader without a length, as a file is: the body goes in chunks.
	ok(c.Snapshot().Restore(nil, io.MultiReader(bytes.NewReader(archive))))
	equal(string(get(c, "go/snapshot/kept").Value), "old")
	equal(get(c, "go/snapshot/later"), nil)
}
