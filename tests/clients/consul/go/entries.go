package main

import (
	"reflect"
	"time"

	"github.com/hashicorp/consul/api"
)

// fill gives every field a value, however deep it lies.
func fill(v reflect.Value) {
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1_800_000_000, 0).UTC()))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field)
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case kind == reflect.Map:
		value := reflect.New(v.Type().Elem()).Elem()
		fill(value)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("own_key"), value)
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String || kind == reflect.Interface:
		// The one name that every kind takes.
		v.Set(reflect.ValueOf("global").Convert(v.Type()))
	default:
		v.Set(reflect.ValueOf(9).Convert(v.Type()))
	}
}

// Whatever the library can say comes back as it was said.
func configEntries(c *api.Client) {
	for _, kind := range []string{api.ServiceDefaults, api.ProxyDefaults, api.ServiceRouter,
		api.ServiceSplitter, api.ServiceResolver, api.IngressGateway, api.TerminatingGateway,
		api.ServiceIntentions, api.MeshConfig, api.ExportedServices, api.SamenessGroup,
		api.APIGateway, api.InlineCertificate, api.FileSystemCertificate, api.HTTPRoute,
		api.TCPRoute, api.JWTProvider} {
		entry := must(api.MakeConfigEntry(kind, ""))
		fields := reflect.ValueOf(entry).Elem()
		fill(fields)
		if field := fields.FieldByName("Kind"); field.IsValid() {
			field.SetString(kind)
		}
		if intentions, is := entry.(*api.ServiceIntentionsConfigEntry); is {
			source := intentions.Sources[0]
			source.Action, source.Type, source.Permissions[0].Action = "", "consul", "allow"
		}
		// Consul returns HTTP methods in upper case.
		if router, is := entry.(*api.ServiceRouterConfigEntry); is {
			router.Routes[0].Match.HTTP.Methods[0] = "GET"
		}
		if route, is := entry.(*api.HTTPRouteConfigEntry); is {
			route.Rules[0].Matches[0].Method = "GET"
		}
		equal(first(c.ConfigEntries().Set(entry, nil)), true)
		read := first(c.ConfigEntries().Get(kind, entry.GetName(), nil))
		fields.FieldByName("CreateIndex").SetUint(read.GetCreateIndex())
		fields.FieldByName("ModifyIndex").SetUint(read.GetModifyIndex())
		equal(read, entry)
		equal(len(first(c.ConfigEntries().List(kind, nil))), 1)
		must(c.ConfigEntries().Delete(kind, entry.GetName(), nil))
		equal(len(first(c.ConfigEntries().List(kind, nil))), 0)
	}
}
