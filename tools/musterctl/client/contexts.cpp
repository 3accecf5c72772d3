#include "tools/musterctl/client/contexts.hpp"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <system_error>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/environment.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace context_store {

constexpr const char* settings_file = "context.json";
constexpr const char* current_file = "current-context";
constexpr std::size_t name_bytes_max = 64;

struct selection {
  std::optional<saved_context> context;
  bool supplies_nodes = false;
};

selection& selected() {
  static selection state;
  return state;
}

/// The name becomes that of a folder.
result<void> check_name(const std::string& name) {
  const auto is_alphanumeric = [](char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0;
  };
  if (!name.empty() && name.size() <= name_bytes_max
      && is_alphanumeric(name.front())
      && std::ranges::all_of(name, [&](char letter) {
           return is_alphanumeric(letter) || letter == '.' || letter == '-'
                  || letter == '_';
         }))
    return {};
  return fail(errc::invalid_argument,
              "invalid context name: it must have 1 to 64 letters, digits, "
              "'.', '-' or '_', and start with a letter or digit");
}

bool lists_node(const saved_context& context, const host_port& node) {
  return std::ranges::any_of(addresses_in(context.nodes),
                             [&](const std::string& text) {
                               const auto address = address_in(text);
                               return address && *address == node;
                             });
}

/// Whether one of `nodes` is known to belong to the context's cluster.
bool covers(const saved_context& context, const login_files& logins,
            const std::string& nodes) {
  return std::ranges::any_of(addresses_in(nodes), [&](const std::string& text) {
    const auto node = address_in(text);
    return node
           && (lists_node(context, *node)
               || logins.find_for_cluster(*node)
                      .value_or(std::nullopt)
                      .has_value());
  });
}

} // namespace context_store
} // namespace

result<context_files> context_files::of_user() {
  if (const auto folder = user_settings_folder())
    return context_files(*folder);
  return fail(errc::failed_precondition,
              "contexts need HOME or XDG_CONFIG_HOME to be an absolute path");
}

std::filesystem::path context_files::folder_of(const std::string& name) const {
  return root_ / "contexts" / name;
}

std::vector<std::string> context_files::names() const {
  std::vector<std::string> out;
  std::error_code ignored;
  for (const auto& entry :
       std::filesystem::directory_iterator(folder_of(""), ignored))
    if (std::filesystem::exists(entry.path() / context_store::settings_file,
                                ignored))
      out.push_back(entry.path().filename().string());
  std::ranges::sort(out, natural_less);
  return out;
}

result<void> context_files::check_exists(const std::string& name) const {
  MUSTER_TRY(context_store::check_name(name));
  const auto known = names();
  if (std::ranges::count(known, name) != 0)
    return {};
  const auto hint = suggestion(name, known);
  return fail(errc::not_found,
              "context '" + name + "' does not exist"
                  + (hint.empty() ? "; see 'musterctl context list'" : hint));
}

result<saved_context> context_files::find(const std::string& name) const {
  MUSTER_TRY(check_exists(name));
  const auto path = (folder_of(name) / context_store::settings_file).string();
  const auto text = read_file(path);
  MUSTER_TRY(text);
  const auto fields = parse_or_null(*text);
  if (text_at(fields, "nodes").empty())
    return fail(errc::data_loss,
                path
                    + " is not a valid context; remove it with 'musterctl "
                      "context remove "
                    + name + "'");
  return saved_context{name, string_at(fields, "nodes"),
                       string_at(fields, "ca"), string_at(fields, "clientCert"),
                       string_at(fields, "clientKey")};
}

result<void> context_files::save(const saved_context& context) const {
  MUSTER_TRY(context_store::check_name(context.name));
  const boost::json::object fields{{"nodes", context.nodes},
                                   {"ca", context.ca},
                                   {"clientCert", context.client_certificate},
                                   {"clientKey", context.client_key}};
  return replace_private_file(folder_of(context.name)
                                  / context_store::settings_file,
                              boost::json::serialize(fields) + '\n');
}

result<void> context_files::remove(const std::string& name) const {
  MUSTER_TRY(check_exists(name));
  std::error_code why;
  std::filesystem::remove_all(folder_of(name), why);
  if (why)
    return fail(errc::failed_precondition,
                folder_of(name).string()
                    + " cannot be removed: " + why.message());
  return {};
}

std::string context_files::current() const {
  const auto text =
      read_file((root_ / context_store::current_file).string()).value_or("");
  return std::string(ascii::trim(text, " \t\r\n"));
}

result<void> context_files::set_current(const std::string& name) const {
  return replace_private_file(root_ / context_store::current_file, name + '\n');
}

result<void> activate_context(const context_choice& choice) {
  context_store::selected() = {};
  auto name = choice.name.value_or(variable("MUSTER_CONTEXT"));
  const bool is_named = choice.name.has_value() || !name.empty();
  const auto nodes =
      choice.nodes.empty() ? variable("MUSTER_ADDR") : choice.nodes;
  const auto files = context_files::of_user();
  if (!is_named) {
    name = files ? files->current() : "";
    if (name.empty() || (nodes.empty() && choice.prefers_local_node))
      return {};
  }
  MUSTER_TRY(files);
  auto context = files->find(name);
  MUSTER_TRY(context);
  const bool supplies_nodes = is_named || nodes.empty();
  if (supplies_nodes
      || context_store::covers(*context, login_files(files->folder_of(name)),
                               nodes))
    context_store::selected() = {std::move(*context), supplies_nodes};
  return {};
}

const saved_context* active_context() {
  const auto& context = context_store::selected().context;
  return context ? &*context : nullptr;
}

bool is_node_of_context(const host_port& node) {
  const auto* context = active_context();
  return context != nullptr && context_store::lists_node(*context, node);
}

std::string default_nodes() {
  const auto& state = context_store::selected();
  return state.context && state.supplies_nodes ? state.context->nodes
                                               : variable("MUSTER_ADDR");
}

} // namespace muster::ctl
