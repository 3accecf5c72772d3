#include "actors/node/host_check.hpp"

#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/node/certificates.hpp"
#include "actors/node/encryption.hpp"
#include "actors/node/own_data.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/runtime/base/owned_socket.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster {

namespace {

namespace fs = std::filesystem;

/// Lower ports need privileges. Test-binding higher ones could disturb others.
constexpr std::uint16_t first_free_port = 1024;

std::string text_of(int code) {
  return std::generic_category().message(code);
}

class findings {
public:
  void add(const std::string& key, const std::string& what) {
    add_line(key + ": " + what);
  }
  void add_line(const std::string& line) {
    if (!('\n' + text_ + '\n').contains('\n' + line + '\n'))
      text_ += (text_.empty() ? "" : "\n") + line;
  }
  const std::string& text() const { return text_; }

private:
  std::string text_;
};

struct listen_port {
  std::string key; ///< the setting of the port
  std::string address_key;
  std::string address;
  std::uint32_t port;
};

std::vector<listen_port> listen_ports_of(const settings& s, bool clustered) {
  const std::uint32_t port = s.server.port;
  std::vector<listen_port> out{
      {"server.main.port", "server.address", s.server.address, port},
      {"server.grpc.port.offset", "remote.grpc.listen.ip", s.grpc_address(),
       port + s.grpc.port_offset}};
  for (const auto& each : ports_of(enabled_modules(s), s))
    if (each.port != 0)
      out.push_back({std::string(each.spec->setting),
                     std::string(each.spec->address_setting), each.address,
                     each.port});
  if (clustered)
    out.push_back({"server.main.port", "server.address", s.server.address,
                   port + cluster_port_offset});
  return out;
}

/// Returns 0, or the error of bind(2).
int try_to_bind(const std::string& address, std::uint16_t port) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE | AI_NUMERICHOST | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  if (getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found)
      != 0)
    return EADDRNOTAVAIL;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found,
                                                             freeaddrinfo);
  const runtime::owned_socket s{
      ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  const int yes = 1;
  if (!s
      || setsockopt(s.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0)
    return errno;
  // With this option, port 0 tests only the address. A busy host may have no
  // free port at the moment, which is not a fault of the settings. Emulators
  // such as QEMU lack the option.
  setsockopt(s.get(), IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &yes, sizeof yes);
  return ::bind(s.get(), found->ai_addr, found->ai_addrlen) == 0 ? 0 : errno;
}

bool overlap(const std::string& one, const std::string& other) {
  const auto all = [](const std::string& a) {
    return a == "0.0.0.0" || a == "::";
  };
  return one == other || all(one) || all(other);
}

void check_listen_ports(const std::vector<listen_port>& listen_ports,
                        findings& out) {
  for (auto each = listen_ports.begin(); each != listen_ports.end(); ++each) {
    if (each->port > UINT16_MAX) {
      out.add(each->key, std::to_string(each->port) + " is not a valid port");
      continue;
    }
    for (auto other = listen_ports.begin(); other != each; ++other)
      if (other->port == each->port && overlap(other->address, each->address))
        out.add(each->key,
                "port " + std::to_string(each->port) + " would be used twice");
    // A port that is in use is no error, because it may be free by the start.
    const auto port = static_cast<std::uint16_t>(each->port);
    if (const int code = try_to_bind(each->address, 0); code != 0)
      out.add(each->address_key,
              each->address
                  + " is not an address that this host can listen on: "
                  + text_of(code));
    else if (port < first_free_port
             && try_to_bind(each->address, port) == EACCES)
      out.add(each->key,
              "port " + std::to_string(port) + ": " + text_of(EACCES));
  }
}

/// Returns the host by which other members know this node: nullopt for a
/// standalone node, and "" if it depends on an address server.
result<std::optional<std::string>> own_host(const settings& s) {
  const auto unknown = needs_address_server(s);
  MUSTER_TRY(unknown);
  if (*unknown)
    return std::string{};
  const auto plan = plan_own_start(s);
  MUSTER_TRY(plan);
  if (!plan->self)
    return std::nullopt;
  return plan->self->at.host;
}

bool is_of_settings(errc code) {
  return code == errc::invalid_argument || code == errc::failed_precondition;
}

/// Returns why the effective user lacks this access(2) mode on `path`, or "".
std::string why_no_access(const fs::path& path, int how) {
  return ::faccessat(AT_FDCWD, path.c_str(), how, AT_EACCESS) == 0
             ? std::string{}
             : path.string() + ": " + text_of(errno);
}

/// Returns the child of `base` that is or contains `path`, if it is missing.
std::optional<fs::path> missing_directory_in(const fs::path& base,
                                             const fs::path& path) {
  const auto below = path.lexically_normal().lexically_relative(base);
  if (below.empty() || *below.begin() == "..")
    return std::nullopt;
  auto directory = base / *below.begin();
  std::error_code failed;
  if (fs::symlink_status(directory, failed).type() != fs::file_type::not_found)
    return std::nullopt;
  return directory;
}

void check_directories(const settings& s, findings& found,
                       std::vector<std::string>* notes) {
  const auto report = [&](const std::string& key, const std::string& why,
                          const char* base, const fs::path& directory) {
    if (why.empty())
      return;
    const auto missing = missing_directory_in(base, directory);
    if (notes == nullptr || !missing)
      found.add(key, why);
    else
      notes->push_back(key + ": " + missing->string()
                       + " does not exist yet, and this user cannot create "
                         "it; create it before the first start, unless the "
                         "systemd unit does");
  };
  report("data.dir", why_no_directory(s.storage.data_dir), "/var/lib",
         s.storage.data_dir);
  if (!s.log.file.empty())
    report("log.file", why_not_writable(s.log.file), "/var/log",
           fs::path(s.log.file).parent_path());
}

} // namespace

std::string why_no_directory(const std::string& path) {
  std::error_code failed;
  auto at = fs::absolute(path, failed);
  // Find the nearest part of the path that exists.
  while (fs::symlink_status(at, failed).type() == fs::file_type::not_found
         && at.has_relative_path())
    at = at.parent_path();
  if (!fs::is_directory(at, failed))
    return at.string() + " is not a directory";
  return why_no_access(at, W_OK | X_OK);
}

std::string why_not_writable(const std::string& path) {
  std::error_code failed;
  if (fs::is_directory(path, failed))
    return path + " is a directory";
  if (fs::exists(path, failed))
    return why_no_access(path, W_OK);
  // Missing parent directories are created.
  return why_no_directory(fs::absolute(path, failed).parent_path());
}

result<void> check_on_host(const settings& s, std::vector<std::string>* notes) {
  findings found;
  const auto host = own_host(s);
  if (!host && is_of_settings(host.error().code))
    found.add_line(host.error().message);
  const bool clustered = !host || *host;
  check_listen_ports(listen_ports_of(s, clustered), found);
  check_directories(s, found, notes);
  if (clustered)
    if (const auto own = peer_credentials(s, host ? **host : std::string{});
        !own)
      found.add_line(own.error().message);
  for (auto* read : {&http_tls, &sdk_tls})
    if (const auto done = read(s); !done)
      found.add_line(done.error().message);
  const auto keys = sealing_of(s);
  // An outage of the key service is no mistake in the settings.
  if (!keys && keys.error().code != errc::unavailable)
    found.add_line(keys.error().message);
  if (!found.text().empty())
    return fail(errc::invalid_argument, found.text());
  MUSTER_TRY(host);
  MUSTER_TRY(keys);
  return {};
}

result<void> check_modules(const settings& s) {
  const auto key_services = key_services_of(s);
  for (const auto& entry : module_entries())
    if (entry.spec->is_enabled(s))
      MUSTER_TRY(entry.make()->check_before_start(s, key_services));
  return {};
}

} // namespace muster
