// agollo behind the lines of an adapter (../../README.md).
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/apolloconfig/agollo/v5"
	"github.com/apolloconfig/agollo/v5/env/config"
	"github.com/apolloconfig/agollo/v5/storage"
)

type command struct {
	ID                                int
	Op, App, Secret, Label, Namespace string
	Namespaces                        []string
}

var (
	output sync.Mutex
	client agollo.Client
)

func say(message map[string]any) {
	output.Lock()
	defer output.Unlock()
	json.NewEncoder(os.Stdout).Encode(message)
}

type listener struct{}

func (listener) OnNewestChange(*storage.FullChangeEvent) {}

func (listener) OnChange(event *storage.ChangeEvent) {
	for key, change := range event.Changes {
		content := fmt.Sprint(change.NewValue)
		if change.ChangeType == storage.DELETED {
			content = "<deleted>"
		}
		say(map[string]any{"event": "change", "tag": event.Namespace + ":" + key, "content": content})
	}
}

func start(c command) (err error) {
	client, err = agollo.StartWithConfig(func() (*config.AppConfig, error) {
		return &config.AppConfig{
			IP: os.Args[1], IsBackupConfig: true, BackupConfigPath: os.Args[2], MustStart: true,
			AppID: c.App, Cluster: "default", NamespaceName: strings.Join(c.Namespaces, ","),
			Secret: c.Secret, Label: c.Label}, nil
	})
	if err == nil {
		client.AddChangeListener(listener{})
	}
	return err
}

func run(c command) (any, error) {
	switch c.Op {
	case "start":
		return true, start(c)
	case "values":
		values := map[string]string{}
		client.GetConfigCache(c.Namespace).Range(func(key, value any) bool {
			values[fmt.Sprint(key)] = fmt.Sprint(value)
			return true
		})
		return values, nil
	}
	return nil, fmt.Errorf("no such op: %s", c.Op)
}

func main() {
	input := json.NewDecoder(os.Stdin)
	for {
		var c command
		if input.Decode(&c) != nil {
			return
		}
		if value, err := run(c); err != nil {
			say(map[string]any{"id": c.ID, "error": err.Error()})
		} else {
			say(map[string]any{"id": c.ID, "value": value})
		}
	}
}
