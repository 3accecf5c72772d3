#include "actors/node/settings/member_list.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <memory>
#include <set>
#include <system_error>
#include <utility>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/text_file.hpp"
#include "actors/support/resolver/look_up.hpp"

namespace muster {
namespace {

constexpr std::uint16_t usual_port = 8848;
constexpr std::size_t members_file_bytes_max = 1U << 20U;
constexpr milliseconds names_known_within{5'000};

/// Addresses that name this host, as numbers.
std::set<std::string> own_addresses() {
  std::set<std::string> out;
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0)
    return out;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(all, freeifaddrs);
  for (const auto* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr)
      continue;
    char host[NI_MAXHOST];
    const auto family = each->ifa_addr->sa_family;
    const auto size = family == AF_INET    ? sizeof(sockaddr_in)
                      : family == AF_INET6 ? sizeof(sockaddr_in6)
                                           : 0;
    if (size != 0
        && getnameinfo(each->ifa_addr, static_cast<socklen_t>(size), host,
                       sizeof host, nullptr, 0, NI_NUMERICHOST)
               == 0)
      out.emplace(host);
  }
  return out;
}

/// Empty if there is no such file. A link to nowhere or a folder in its place
/// is a mistake, after which the node must not believe that it has no members.
result<std::string> read_members_file(const std::string& path) {
  namespace fs = std::filesystem;
  const auto unreadable = [&](const std::string& why) {
    return fail(errc::invalid_argument, path + ": cannot be read: " + why);
  };
  std::error_code failed;
  const auto there = fs::symlink_status(path, failed).type();
  // Where nobody said that there is one, a folder that is closed to us, such as
  // the one we were started in, says nothing.
  if (there == fs::file_type::not_found
      || (there == fs::file_type::none
          && path == settings::cluster_group{}.members_file))
    return std::string{};
  const auto type = fs::status(path, failed).type();
  if (type == fs::file_type::not_found)
    return unreadable("it is a broken symbolic link");
  if (failed)
    return unreadable(failed.message());
  if (type != fs::file_type::regular && type != fs::file_type::character)
    return unreadable("it is not a regular file");
  errno = 0;
  std::ifstream in(path);
  std::string text(members_file_bytes_max + 1, '\0');
  if (in)
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!in.is_open() || in.bad())
    return unreadable(std::generic_category().message(errno));
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (text.size() > members_file_bytes_max)
    return unreadable("the file is too large");
  auto decoded = source::decode_text(std::move(text));
  if (!decoded)
    return unreadable("it " + decoded.error().message);
  return decoded;
}

bool listens_on_all(const std::string& address) {
  return address == "0.0.0.0" || address == "::";
}

/// Whether a member's host needs no look-up to be this one.
bool is_own_name(const std::string& host, const settings& s) {
  if (!s.server.ip.empty())
    return host == s.server.ip;
  char name[256] = {};
  return gethostname(name, sizeof name - 1) == 0 && ascii::lower(name) == host;
}

bool has_own(const ip_addresses& named, const settings& s) {
  const auto has = [&](const std::string& wanted) {
    return std::ranges::find(named, wanted) != named.end();
  };
  if (!s.server.ip.empty())
    return has(s.server.ip);
  return listens_on_all(s.server.address)
             ? std::ranges::any_of(own_addresses(), has)
             : has(s.server.address);
}

} // namespace

result<std::vector<member_address>> parse_member_list(std::string_view text) {
  std::vector<member_address> out;
  for (auto line : split(text, '\n')) {
    line = line.substr(0, line.find('#'));
    std::string entries(line);
    for (const char blank : {' ', '\t', '\r', ';'})
      std::ranges::replace(entries, blank, ',');
    for (const auto each : split(entries, ',')) {
      if (each.empty())
        continue;
      auto parsed = parse_host_port(each.substr(0, each.find('?')), usual_port);
      if (!parsed)
        return fail(errc::invalid_argument,
                    "'" + std::string(each) + "' is not host or host:port");
      if (std::ranges::find(out, *parsed) != out.end())
        return fail(errc::invalid_argument,
                    "'" + std::string(each) + "' is listed twice");
      out.push_back(std::move(*parsed));
    }
  }
  return out;
}

result<std::vector<member_move>> parse_moves(std::string_view text) {
  std::vector<member_move> out;
  std::vector<member_address> seen;
  for (const auto entry : split(text, ',')) {
    const auto each = ascii::trim_space(entry);
    if (each.empty())
      continue;
    const auto equal = std::min(each.find('='), each.size());
    const auto from =
        parse_host_port(ascii::trim_space(each.substr(0, equal)), usual_port);
    const auto to = equal < each.size() ? parse_host_port(
                        ascii::trim_space(each.substr(equal + 1)), usual_port)
                                        : std::nullopt;
    if (!from || !to)
      return fail(errc::invalid_argument,
                  "'" + std::string(each)
                      + "' is not OLD-HOST:PORT=NEW-HOST:PORT");
    for (const auto& end : {*from, *to}) {
      if (std::ranges::find(seen, end) != seen.end())
        return fail(errc::invalid_argument,
                    "'" + end.host + ":" + std::to_string(end.port)
                        + "' is listed twice; to pass an address from one "
                          "member to another, move them in two steps");
      seen.push_back(end);
    }
    out.push_back({*from, *to});
  }
  return out;
}

result<std::optional<std::vector<member_address>>>
configured_members(const settings& s) {
  using list = std::optional<std::vector<member_address>>;
  if (s.server.standalone.value_or(false) || s.cluster.lookup == "standalone"
      || asks_address_server(s))
    return list{};
  const auto checked = [](std::string_view text,
                          const std::string& place) -> result<list> {
    auto parsed = parse_member_list(text);
    if (!parsed)
      return fail(errc::invalid_argument,
                  place + ": " + parsed.error().message);
    return parsed->empty() ? list{} : list{std::move(*parsed)};
  };
  if (!s.cluster.member_list.empty())
    return checked(s.cluster.member_list, "member.list");
  const auto& file = s.cluster.members_file;
  const auto text = read_members_file(file);
  if (!text)
    return std::unexpected(text.error());
  return checked(*text, file);
}

bool asks_address_server(const settings& s) {
  return s.cluster.lookup == "address-server"
         && !s.server.standalone.value_or(false);
}

result<member_address> own_member(const std::vector<member_address>& list,
                                  const settings& s) {
  std::vector<member_address> fitting;
  // All at once: a name that no server knows does not hold up the others.
  std::vector<std::pair<member_address, name_look_up>> asked;
  for (const auto& each : list)
    if (each.port == s.server.port && is_own_name(each.host, s))
      fitting.push_back(each);
    else if (each.port == s.server.port)
      asked.emplace_back(each, name_look_up(each.host));
  const auto latest = system_clock().steady() + names_known_within;
  std::string unknown;
  for (const auto& [each, question] : asked)
    if (const auto named = question.wait_until(latest); !named)
      unknown += "; " + named.error().message;
    else if (has_own(*named, s))
      fitting.push_back(each);
  if (fitting.size() == 1)
    return fitting.front();
  // It may be one of those, once a name server can be reached.
  if (fitting.empty() && !unknown.empty())
    return fail(errc::unavailable,
                "cannot find this node in the member list" + unknown);
  const auto wanted = (s.server.ip.empty() ? s.server.address : s.server.ip)
                      + ":" + std::to_string(s.server.port);
  return fail(errc::failed_precondition,
              fitting.empty()
                  ? "this node (" + wanted
                        + ") is not in the member list; add it, or set "
                          "server.ip to its address in the list"
                  : "more than one entry in the member list matches this node ("
                        + wanted + "); set server.ip");
}

std::vector<std::string> own_hosts(const settings& s) {
  auto own = own_addresses();
  char name[256] = {};
  if (gethostname(name, sizeof name - 1) == 0)
    own.insert(ascii::lower(name));
  own.insert("localhost");
  own.insert(s.server.ip.empty() ? s.server.address : s.server.ip);
  return {own.begin(), own.end()};
}

bool exposes_cluster_port(const settings& s) {
  const auto& address = s.server.address;
  const bool loopback = address.starts_with("127.") || address == "::1";
  return !loopback && !s.cluster.plaintext && !s.cluster.is_encrypted();
}

} // namespace muster
