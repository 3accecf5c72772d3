#include "tools/musterctl/cluster/local_node.hpp"

#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

#include <unistd.h>

#include "actors/core/cluster/members.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster::ctl {

namespace {

struct server_invocation {
  std::vector<std::string> arguments{"musterd"};
  process_environment variables = read_environment(environ);
};

std::vector<std::string> fields_of_file(const std::string& path,
                                        char separator) {
  std::ifstream in(path);
  std::vector<std::string> out;
  for (std::string field; std::getline(in, field, separator);)
    out.push_back(field);
  return out;
}

/// The directory in /proc of PID 1, or of its only child (docker run --init),
/// if that is musterd; else empty.
std::string main_server_process() {
  auto candidates = fields_of_file("/proc/1/task/1/children", ' ');
  if (candidates.size() != 1)
    candidates.clear();
  candidates.insert(candidates.begin(), "1");
  for (const auto& pid : candidates) {
    auto directory = "/proc/" + pid;
    if (fields_of_file(directory + "/comm", '\n')
        == std::vector<std::string>{"musterd"})
      return directory;
  }
  return {};
}

server_invocation find_invocation() {
  server_invocation out;
  const auto process = main_server_process();
  if (process.empty()) {
    constexpr const char* installed = "/etc/muster/application.yml";
    if (::access(installed, R_OK) == 0)
      out.arguments.insert(out.arguments.end(), {"--config", installed});
    return out;
  }
  out.arguments = fields_of_file(process + "/cmdline", '\0');
  // Only the same user can read these two; our own are the next best.
  std::error_code ignored;
  std::filesystem::current_path(process + "/cwd", ignored);
  if (auto lines = fields_of_file(process + "/environ", '\0'); !lines.empty()) {
    std::vector<char*> pointers;
    pointers.reserve(lines.size() + 1);
    for (auto& each : lines)
      pointers.push_back(each.data());
    pointers.push_back(nullptr);
    out.variables = read_environment(pointers.data());
  }
  return out;
}

} // namespace

result<local_node> find_local_node() {
  const auto server = find_invocation();
  std::vector<const char*> argv;
  argv.reserve(server.arguments.size());
  for (const auto& each : server.arguments)
    argv.push_back(each.c_str());
  const auto s = load_valid_settings(static_cast<int>(argv.size()), argv.data(),
                                     server.variables);
  if (!s)
    return fail(s.error().code, "cannot find the local node's port: "
                                    + s.error().message + "; use --node");
  const auto& bound = s->server.address;
  const std::string host = bound == "0.0.0.0" ? "127.0.0.1"
                           : bound == "::"    ? "::1"
                                              : bound;
  return local_node{cluster::address_text(host, s->server.port),
                    s->tls.is_on() && !s->tls.plain_too};
}

} // namespace muster::ctl
