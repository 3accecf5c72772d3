#include "protocols/apis/xds/rules/istio_rules.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/rules/istio_kinds.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"
#include "protocols/base/fields/yaml_values.hpp"
#include "protocols/base/filter/literals.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::xds {

namespace istio {

service_key service_of(const strict_field& host, const config& in) {
  std::string text(host.required().text());
  if (text.ends_with('.'))
    text.pop_back();
  if (text.contains('*'))
    host.reject("wildcard hosts are not supported");
  auto out = parse_name(text, in.space);
  for (auto& full : parse_full_host(text, in.domain_suffix))
    if (full.space == in.space
        || text.ends_with("." + std::string(in.domain_suffix))) {
      out = std::move(full);
      break;
    }
  if (out.space != in.space)
    host.reject("a rule can name only services of its own namespace, "
                + filter::quote(in.space));
  if (out.service.empty() || out.group.empty())
    host.reject("invalid host " + filter::quote(text));
  return out;
}

label_map labels_of(const strict_field& in) {
  label_map out;
  for (const auto& [name, value] : in.members())
    out[name] = value.text();
  return out;
}

namespace {

/// Any other kind of this API group is probably a misspelled rule.
constexpr std::string_view other_networking_kinds[] = {
    "EnvoyFilter", "Gateway",       "ProxyConfig",  "ServiceEntry",
    "Sidecar",     "WorkloadEntry", "WorkloadGroup"};

void add_rule(const strict_field& in, bool is_virtual_service, config& to) {
  const auto& spec = in["spec"];
  for (const auto& one : spec.required()["exportTo"].items())
    if (one.text() != "*")
      to.warn(one, "this has no effect, because a rule applies to every client "
                   "that can read the service");
  if (const auto space = in["metadata"]["namespace"];
      space && !names_namespace(space.text(), to.space))
    to.document.notes.push_back(
        space.path() + ": " + filter::quote(space.text())
        + " is ignored; the rule applies to the config's namespace");
  if (is_virtual_service)
    add_virtual_service(spec, to);
  else
    add_destination_rule(spec, to);
}

void add_object(const strict_field& in, config& to) {
  const auto version = in["apiVersion"].text();
  const auto kind = in["kind"].text();
  const bool is_networking = version.starts_with("networking.istio.io/");
  if (kind == "VirtualService" || kind == "DestinationRule") {
    if (!is_networking)
      in["apiVersion"].reject("expected networking.istio.io/v1");
    return add_rule(in, kind == "VirtualService", to);
  }
  if (version.empty())
    in["apiVersion"].reject("expected networking.istio.io/v1");
  if (kind.empty()
      || (is_networking
          && std::ranges::find(other_networking_kinds, kind)
                 == std::end(other_networking_kinds)))
    in["kind"].reject("expected VirtualService or DestinationRule");
  // Whoever publishes a gateway or a security policy expects an effect.
  (version.contains(".istio.io/") ? to.document.warnings : to.document.notes)
      .push_back("the kind " + filter::quote(kind.substr(0, 64))
                 + " is ignored: only VirtualService and DestinationRule are "
                   "supported");
}

/// `kubectl get -o yaml` prints a List.
void add_document(const strict_field& in, config& to) {
  if (!in["kind"].text().ends_with("List") || !in["items"])
    return add_object(in, to);
  for (const auto& one : in["items"].items())
    add_object(one, to);
}

result<rule_document> checked(rule_document read) {
  if (size_of(read) > document_size_max)
    return fail(errc::invalid_argument,
                "the rules expand to more than 4 MiB; split the config");
  // Publishing the wrong file must not remove the rule that it replaces.
  if (const auto& causes = read.warnings.empty() ? read.notes : read.warnings;
      read.rules.empty() && !causes.empty())
    return fail(errc::invalid_argument,
                "the config has no rule that applies (" + causes.back() + ")");
  read.names_hosts = true;
  return read;
}

} // namespace
} // namespace istio

/// Concatenated files have one at the start of each.
static std::string without_byte_order_marks(std::string_view content) {
  std::string out;
  while (!content.empty()) {
    const auto line =
        content.substr(0, std::min(content.find('\n'), content.size() - 1) + 1);
    out += common::without_byte_order_mark(line);
    content.remove_prefix(line.size());
  }
  return out;
}

result<rule_document> read_istio_rules(std::string_view content,
                                       std::string_view space,
                                       std::string_view domain_suffix) {
  if (content.size() > rule_bytes_max)
    return fail(errc::invalid_argument,
                "the config is larger than 256 KiB; split it");
  if (!is_utf8(content))
    return fail(errc::invalid_argument, "the config is not UTF-8 text");
  const auto text = without_byte_order_marks(content);
  if (const auto fault = common::check_syntax(common::syntax::yaml, text))
    return fail(errc::invalid_argument, "invalid YAML: " + fault->text());
  const auto documents = frontend::yaml_as_values(text);
  MUSTER_TRY(documents);
  if (documents->size() > field_items_max)
    return fail(errc::invalid_argument,
                "the config has more than 256 documents; split it");
  istio::config out{space, domain_suffix};
  std::size_t number = 0;
  try {
    for (const auto& each : *documents) {
      ++number;
      if (const strict_field root(&each); root)
        istio::add_document(root, out);
    }
  } catch (const invalid_field& cause) {
    const auto where = "document " + std::to_string(number) + ": ";
    return fail(errc::invalid_argument,
                (documents->size() > 1 ? where : "") + cause.what());
  }
  return istio::checked(std::move(out.document));
}

} // namespace muster::xds
