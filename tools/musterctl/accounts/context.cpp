// musterctl context …
#include <filesystem>
#include <string>

#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/environment.hpp"
#include "tools/musterctl/policy/scope_options.hpp"

namespace muster::ctl {

namespace {
namespace context_commands {

struct context_request : saved_context {
  bool becomes_current = false;
  bool replaces = false;
  std::string format;
};

result<std::string> use(const context_files& files,
                        const context_request& request) {
  MUSTER_TRY(files.find(request.name));
  MUSTER_TRY(files.set_current(request.name));
  for (const auto* name : {"MUSTER_CONTEXT", "MUSTER_ADDR"})
    if (!variable(name).empty())
      warn(std::string(name) + " is set and overrides the current context");
  return request.name + ": done\n";
}

result<std::string> add(const context_files& files,
                        const context_request& request) {
  saved_context context{request.name, request.nodes, request.ca,
                        request.client_certificate, request.client_key};
  // Later commands may run in another working directory.
  for (auto* path :
       {&context.ca, &context.client_certificate, &context.client_key})
    if (!path->empty())
      *path = std::filesystem::absolute(*path).string();
  // This checks the addresses and reads the files, but contacts no node.
  use_client_certificate(context.client_certificate, context.client_key);
  for (const auto& address : addresses_in(context.nodes))
    MUSTER_TRY(node_client::without_login({address, context.ca}));
  if (files.check_exists(context.name)) {
    if (!request.replaces)
      return fail(errc::already_exists,
                  "context '" + context.name + "' exists; use --replace");
    // The name may now stand for another cluster.
    MUSTER_TRY(login_files(files.folder_of(context.name)).remove_all());
  }
  MUSTER_TRY(files.save(context));
  if (request.becomes_current)
    return use(files, request);
  return context.name + ": done\n";
}

result<std::string> unset(const context_files& files,
                          const context_request& /*request*/) {
  MUSTER_TRY(files.set_current(""));
  return "done\n";
}

result<std::string> discard(const context_files& files,
                            const context_request& request) {
  MUSTER_TRY(files.remove(request.name));
  if (files.current() == request.name) {
    MUSTER_TRY(files.set_current(""));
    warn("this was the current context, so commands now go to $MUSTER_ADDR or "
         + node_options().node);
  }
  return request.name + ": done\n";
}

std::string logged_in_user(const context_files& files,
                           const saved_context& context) {
  const login_files logins(files.folder_of(context.name));
  for (const auto& address : addresses_in(context.nodes))
    if (const auto node = address_in(address))
      if (const auto login =
              logins.find_for_cluster(*node).value_or(std::nullopt))
        return login->user;
  return {};
}

result<std::string> list_all(const context_files& files,
                             const context_request& request) {
  text_table table{{"name", "current", "user", "nodes", "ca"}, {}, {"current"}};
  const auto current = files.current();
  for (const auto& name : files.names())
    if (const auto context = files.find(name))
      table.rows.push_back({name, name == current ? "true" : "false",
                            logged_in_user(files, *context), context->nodes,
                            context->ca});
    else
      warn(context.error().message);
  return shown(table, request.format);
}

void add_connection_options(CLI::App& command, context_request& options) {
  const auto add_value = [&command](const char* flag, std::string& value,
                                    const char* text, const char* about) {
    return command.add_option(flag, value, about)
        ->option_text(text)
        ->check(check_text);
  };
  add_value("--node", options.nodes, "HOST:PORT,...", "The cluster's nodes")
      ->required();
  add_value("--ca", options.ca, "FILE",
            "Use TLS, and verify the nodes with these CA certificates");
  auto* certificate =
      add_value("--client-cert", options.client_certificate, "FILE",
                "Use TLS, and present this PEM certificate to the nodes");
  add_value("--client-key", options.client_key, "FILE",
            "Key of that certificate, unless it is in the same file")
      ->needs(certificate);
}

} // namespace context_commands
} // namespace

void add_context(CLI::App& app, action& chosen) {
  using namespace context_commands;
  auto* parent = app.add_subcommand(
      "context", "Save a cluster's addresses, CA and login under a name");
  parent->require_subcommand(1);
  const command_group<context_request> commands(*parent, chosen);
  auto& options = commands.options();
  const auto declare = [&commands](const char* name, const char* about,
                                   decltype(&use) handler) {
    return commands.add(
        name, about,
        [handler](const context_request& request) -> result<std::string> {
          const auto files = context_files::of_user();
          MUSTER_TRY(files);
          return handler(*files, request);
        });
  };
  auto* adding = declare("add", "Save a context", &context_commands::add);
  for (auto* command :
       {adding, declare("use", "Make a context the current one", &use),
        declare("remove", "Delete a context and its login", &discard)})
    command->add_option("name", options.name, "Name of the context")
        ->required();
  add_connection_options(*adding, options);
  adding->add_flag("--use", options.becomes_current,
                   "Make it the current context");
  adding->add_flag("--replace", options.replaces,
                   "Replace the context with this name, and delete its login");
  add_output_option(*declare("list", "List the contexts", &list_all),
                    options.format);
  declare("unset", "Make no context the current one", &unset);
}

} // namespace muster::ctl
