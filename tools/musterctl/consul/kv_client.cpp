#include "tools/musterctl/consul/kv_client.hpp"

#include <algorithm>
#include <utility>

#include <boost/json.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/environment.hpp"

namespace muster::ctl {

namespace {
namespace kv {

constexpr std::uint16_t default_main_port = 8848;
constexpr std::uint16_t default_consul_port = 8500;

result<std::uint16_t> find_port(const node_client& node) {
  const auto report = ask_json(node, exposure_path);
  if (!report) {
    if (report.error().code == errc::unavailable
        || report.error().code == errc::deadline_exceeded)
      return std::unexpected(report.error());
    // Only administrators can read the report. Next to another main port, the
    // default Consul port may belong to a different cluster.
    const auto port = node.where().port;
    if (port == default_main_port || port == default_consul_port)
      return default_consul_port;
    return fail(report.error().code,
                "cannot find the Consul port; pass --consul-port ("
                    + report.error().message + ')');
  }
  for (const auto& api : items_at(*report, "apis"))
    if (const auto at = parse_host_port(stringify(api, "address"));
        at && stringify(api, "name") == "Consul")
      return at->port;
  return fail(errc::failed_precondition,
              "the Consul API is not enabled on " + node.name()
                  + "; start the node with --consul.enabled=true");
}

std::string path_of(const std::string& key) {
  std::string out = "/v1/kv/";
  for (const char c : key)
    out += c == '/' ? "/" : percent_encode({&c, 1});
  return out;
}

/// `not_found` if no key matches.
result<std::string> call(const node_client& consul, const kv_request& wanted,
                         node_request what) {
  what.path = path_of(wanted.key);
  what.response_bytes_max = file_bytes_max;
  auto response = consul.send(what);
  MUSTER_TRY(response);
  if (response->status == 200)
    return std::move(response->body);
  if (response->status == 404 && response->body.empty())
    return fail(errc::not_found,
                wanted.recurses
                    ? "no key starts with '" + printable(wanted.key) + "'"
                    : "key '" + printable(wanted.key) + "' does not exist");
  auto why = consul.failure(*response);
  if (why.code == errc::permission_denied)
    why.message += "; set CONSUL_HTTP_TOKEN to an ACL token that allows this";
  return std::unexpected(why);
}

result<text_table> entries_in(const std::string& body, bool with_values) {
  const auto parsed = parse_or_null(body);
  if (!parsed.is_array())
    return fail(errc::data_loss, "unexpected response: not a list of keys");
  text_table out{{"key", "size", "flags", "modifyIndex", "session"},
                 {},
                 {"size", "flags", "modifyIndex", "value"}};
  if (with_values)
    out.names.insert(out.names.end(), {"value", "valueBase64"});
  for (const auto& each : parsed.get_array()) {
    const auto stored = stringify(each, "Value");
    const auto value =
        decode(base64::plain, stored.substr(0, stored.find('='))).value_or("");
    out.rows.push_back({stringify(each, "Key"), std::to_string(value.size()),
                        stringify(each, "Flags"),
                        stringify(each, "ModifyIndex"),
                        stringify(each, "Session")});
    if (with_values)
      out.rows.back().insert(
          out.rows.back().end(),
          {is_utf8(value) ? boost::json::serialize(boost::json::string(value))
                          : "null",
           stored});
  }
  return out;
}

result<std::string> write(const node_client& consul, const kv_request& wanted,
                          node_request what) {
  if (wanted.cas)
    what.query.emplace_back("cas", std::to_string(*wanted.cas));
  const auto body = call(consul, wanted, std::move(what));
  MUSTER_TRY(body);
  if (body->starts_with("true"))
    return printable(wanted.key) + ": done\n";
  return fail(errc::aborted,
              "key '" + printable(wanted.key) + "' was not changed"
                  + (wanted.cas ? ": its modifyIndex is not "
                                      + std::to_string(*wanted.cas)
                                : ""));
}

/// `consul kv put` reads these values from elsewhere. Here they stay text,
/// because scripts may store such text.
void warn_of_consul_form(const std::string& value) {
  if (value == "-")
    warn("the value is the text '-'; to read standard input, omit the value or "
         "use --file -");
  else if (value.starts_with('@'))
    warn("the value starts with '@' and is stored as text; to store the "
         "content of a file, use --file FILE");
}

} // namespace kv
} // namespace

result<node_client> open_consul(const kv_request& request) {
  const auto node = node_client::of_user(request.at);
  MUSTER_TRY(node);
  const auto token = variable("CONSUL_HTTP_TOKEN");
  if (!std::ranges::all_of(token, [](char c) { return c > ' ' && c < 127; }))
    return fail(errc::invalid_argument,
                "CONSUL_HTTP_TOKEN is not a valid token");
  const auto port = request.consul_port != 0
                        ? result<std::uint16_t>(request.consul_port)
                        : kv::find_port(*node);
  MUSTER_TRY(port);
  return node->at_port(*port, token);
}

result<std::string> get_key(const node_client& consul,
                            const kv_request& wanted) {
  const bool is_raw = wanted.format.empty();
  node_request what;
  if (is_raw)
    what.query.emplace_back("raw", "true");
  const auto body = kv::call(consul, wanted, what);
  MUSTER_TRY(body);
  if (is_raw)
    return for_output(*body);
  const auto entries = kv::entries_in(*body, true);
  MUSTER_TRY(entries);
  return shown(*entries, wanted.format);
}

result<std::string> list_keys(const node_client& consul,
                              const kv_request& wanted) {
  const auto body =
      kv::call(consul, wanted, {.path = {}, .query = {{"recurse", "true"}}});
  if (!body && body.error().code != errc::not_found)
    return std::unexpected(body.error());
  const auto entries = kv::entries_in(body.value_or("[]"), false);
  MUSTER_TRY(entries);
  return shown(sorted(*entries), wanted.format);
}

result<std::string> put_key(const node_client& consul,
                            const kv_request& wanted) {
  if (wanted.value)
    kv::warn_of_consul_form(*wanted.value);
  auto value = wanted.value ? result<std::string>(*wanted.value)
                            : read_file(wanted.file);
  MUSTER_TRY(value);
  node_request what{.method = "PUT", .path = {}, .bytes = std::move(*value)};
  if (wanted.flags)
    what.query.emplace_back("flags", std::to_string(*wanted.flags));
  return kv::write(consul, wanted, std::move(what));
}

result<std::string> remove_key(const node_client& consul,
                               const kv_request& wanted) {
  node_request what;
  if (wanted.recurses)
    what.query.emplace_back("keys", "true");
  // The API reports success for a key that does not exist.
  MUSTER_TRY(kv::call(consul, wanted, what));
  what.method = "DELETE";
  what.query.clear();
  if (wanted.recurses)
    what.query.emplace_back("recurse", "true");
  return kv::write(consul, wanted, std::move(what));
}

} // namespace muster::ctl
