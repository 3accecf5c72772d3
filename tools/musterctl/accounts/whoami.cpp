// musterctl whoami
#include <cstdint>
#include <string>

#include <CLI/CLI.hpp>

#include "actors/core/base/utc_text.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"

namespace muster::ctl {

namespace {
namespace whoami_command {

struct identity_request {
  node_options at;
  std::string format = "table";
};

const char* login_source(const login_credentials& login) {
  if (login.from == login_credentials::source::environment)
    return "MUSTER_TOKEN";
  return login.token.empty() ? "not needed" : "saved";
}

result<std::string> show_identity(const node_client& node,
                                  const identity_request& request) {
  // Only the node knows whether the token is valid. This route is guarded if
  // any API has authentication, and denies all but administrators.
  const auto probe = ask_json(node, exposure_path);
  if (!probe && probe.error().code != errc::permission_denied)
    return std::unexpected(probe.error());
  const auto& login = node.login();
  if (login.token.empty())
    MUSTER_TRY(probe);
  const auto expiry_s =
      static_cast<std::uint64_t>(number_at(claims_of(login.token), "exp"));
  const auto* context = active_context();
  const boost::json::object report{
      {"context", context != nullptr ? context->name : ""},
      {"node", (node.ca() ? "https://" : "http://") + node.name()},
      {"user", login.user.empty() ? user_in_token(login.token) : login.user},
      {"isAdmin", probe.has_value()},
      {"login", login_source(login)},
      {"expires", expiry_s == 0 ? "" : rfc3339_seconds(expiry_s * 1000)}};
  if (request.format != "table")
    return conflux::shown_as(request.format, report, {});
  const auto line = [&report](const char* label, const char* field) {
    const auto text = printable(stringify(report, field));
    return label + (text.empty() ? "-" : text) + '\n';
  };
  return line("Context:        ", "context") + line("Node:           ", "node")
         + line("User:           ", "user")
         + line("Administrator:  ", "isAdmin")
         + line("Login:          ", "login")
         + line("Expires:        ", "expires");
}

} // namespace whoami_command
} // namespace

void add_whoami(CLI::App& app, action& chosen) {
  const command_group<whoami_command::identity_request> commands(app, chosen);
  auto* command = commands.add(
      "whoami", "Show the context, node and user, and check the login",
      &whoami_command::show_identity);
  add_node_options(*command, commands.options().at);
  add_output_option(*command, commands.options().format);
}

} // namespace muster::ctl
