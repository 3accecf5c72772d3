#include "actors/node/interfaces.hpp"

#include <algorithm>
#include <iterator>
#include <mutex>
#include <string_view>
#include <utility>

#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/console_page.hpp"
#include "actors/node/front_ends/side_port.hpp"
#include "actors/node/security/anonymous_access.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/apis/console/routes.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster {

namespace {

std::string list_listeners() {
  std::string out = "listener console console.port\n";
  for (const auto& each : ports_of(module_specs(), settings{})) {
    out.append("listener ").append(each.spec->name).append(" ");
    out.append(each.spec->setting).append("\n");
  }
  return out;
}

std::string list_routes_of(const frontend::api_tables& tables) {
  if (tables.list_routes != nullptr)
    return tables.list_routes();
  std::string out;
  for (const auto& product : tables.http)
    for (const auto& row : product.routes) {
      out.append(product.name).append(" ");
      out.append(http::to_string(row.verb)).append(" ");
      out.append(product.context_path).append(row.pattern).append("\n");
    }
  return out;
}

std::string list_modules() {
  std::string out;
  for (const auto& each : module_entries()) {
    const auto tables = each.make()->tables();
    out += list_routes_of(tables);
    for (const auto& one : tables.grpc)
      for (const auto& method : one.methods) {
        out.append(one.product).append(" gRPC ").append(method.service);
        out.append("/").append(method.name).append("\n");
      }
  }
  return out;
}

std::string_view scope_name(common::scope where) {
  constexpr std::string_view names[] = {"open",    "admin",    "console",
                                        "public",  "accounts", "metrics",
                                        "product", "anonymous"};
  static_assert(std::size(names)
                == std::to_underlying(common::scope::anonymous) + 1U);
  return names[std::to_underlying(where)];
}

/// `front` holds the fields up to the path. Each trait starts with a space.
void add_permission_line(std::string& out, std::string_view front,
                         const common::permission& needs, std::string traits) {
  constexpr std::string_view actions[] = {"none", "read", "list", "write"};
  if (needs.is_rate_limited())
    traits += " rate-limited";
  if (needs.checked_in_handler)
    traits += " checked-in-handler";
  if (needs.what == common::action::none
      && needs.strict == common::strict_rule::unchanged)
    traits += " same-in-strict-mode";
  out.append(front).append("\t").append(scope_name(needs.where)).append("\t");
  out.append(actions[std::to_underlying<common::action>(needs.what)]);
  out.append("\t").append(traits, traits.empty() ? 0 : 1).append("\n");
}

void add_permissions(std::string& out, const std::string& listener,
                     const common::product& product) {
  for (const auto& row : product.routes) {
    auto front = listener;
    front.append("\t").append(product.name).append("\t");
    front.append(http::to_string(row.verb)).append("\t");
    front.append(product.context_path).append(row.pattern);
    std::string traits = row.long_poll ? " held" : "";
    if (row.has(common::route_trait::io_thread))
      traits += " io-thread";
    if (row.has(common::route_trait::check_target))
      traits += " check-target";
    if (row.needs.served == common::availability::always)
      traits += " served-while-closed";
    add_permission_line(out, front, row.needs, std::move(traits));
  }
}

} // namespace

std::string list_permissions() {
  std::string out;
  for (const auto& product : main_port_tables())
    add_permissions(out, "main", product);
  add_permissions(out, "console", console::page_product(nullptr));
  for (const auto& [spec, make] : module_entries()) {
    const auto tables = make()->tables();
    for (const auto& message : tables.sdk)
      add_permission_line(out,
                          "sdk\t" + std::string(spec->name) + "\tgRPC\t"
                              + std::string(message.name),
                          message.needs, {});
    for (const auto& product : tables.http)
      add_permissions(out, std::string(spec->port->name), product);
    for (const auto& one : tables.grpc)
      for (const auto& method : one.methods)
        add_permission_line(
            out,
            std::string(spec->grpc_port->name) + "\t" + std::string(one.product)
                + "\tgRPC\t" + one.path_of(method),
            method.needs, method.stream != nullptr ? " held" : "");
  }
  return out;
}

node_tables node_tables_of(const settings& s) {
  return {.auth = switches_of(s),
          .modules = module_entries(),
          .own = own_main_port_tables(),
          .on_console_port = side_port::for_console(s).serves,
          .on_mcp_port = side_port::for_mcp_registry(s).serves,
          .console_permissions = &reach_into_main_port};
}

void declare_secret_paths() {
  // This runs only once, because a test may start several nodes in one process.
  static std::once_flag once;
  std::call_once(once, [] {
    auto into = std::back_inserter(common::secret_paths());
    for (const auto& each : module_entries())
      std::ranges::copy(each.make()->tables().secret_paths, into);
  });
}

std::string list_requests() {
  std::string out;
  for (const auto& product : main_port_tables())
    for (const auto& row : product.routes) {
      out += "http ";
      out += http::to_string(row.verb);
      out += ' ';
      out += product.context_path;
      out += row.pattern;
      out += '\n';
    }
  for (const auto page = console::page_product(nullptr);
       const auto& row : page.routes) {
    out.append("console ").append(http::to_string(row.verb));
    out.append(" ").append(row.pattern).append("\n");
  }
  return out + list_modules() + list_listeners();
}

} // namespace muster
