#include "tools/musterctl/client/login_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string_view>
#include <system_error>

#include <boost/json.hpp>

#include "actors/core/base/text.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/client/contexts.hpp"

namespace muster::ctl {

namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

std::unexpected<error> of_system(const fs::path& path, const char* what,
                                 std::error_code why) {
  return fail(errc::failed_precondition,
              path.string() + " " + what + ": " + why.message());
}

std::error_code last_error() {
  return {errno, std::system_category()};
}

/// Returns the path in the variable. Relative paths are ignored, as the XDG
/// Base Directory Specification requires.
std::optional<fs::path> folder_in(const char* variable) {
  const char* value = secure_getenv(variable);
  if (value == nullptr || !fs::path(value).is_absolute())
    return std::nullopt;
  return value;
}

result<void> make_folder(const fs::path& folder) {
  std::error_code why;
  fs::create_directories(folder.parent_path(), why);
  if (!why && ::mkdir(folder.c_str(), S_IRWXU) != 0 && errno != EEXIST)
    why = last_error();
  if (why)
    return of_system(folder, "cannot be created", why);
  // The folder may already exist and be readable by others.
  fs::permissions(folder, fs::perms::owner_all, why);
  if (why)
    return of_system(folder, "cannot be restricted to its owner", why);
  return {};
}

/// Writes `text` to a new file next to `path` that only its owner can read.
result<fs::path> write_beside(const fs::path& path, const std::string& text) {
  std::string name = path.string() + ".XXXXXX";
  const int file = ::mkstemp(name.data()); // mode 0600
  if (file < 0)
    return of_system(name, "cannot be created", last_error());
  const bool whole = ::write(file, text.data(), text.size())
                     == static_cast<ssize_t>(text.size());
  const auto why = last_error();
  ::close(file);
  if (whole)
    return name;
  ::unlink(name.c_str());
  return of_system(name, "cannot be written", why);
}

} // namespace

std::optional<fs::path> user_settings_folder() {
  if (const auto config = folder_in("XDG_CONFIG_HOME"))
    return *config / "muster";
  if (const auto home = folder_in("HOME"))
    return *home / ".config" / "muster";
  return std::nullopt;
}

result<void> replace_private_file(const fs::path& path,
                                  const std::string& text) {
  MUSTER_TRY(make_folder(path.parent_path()));
  const auto written = write_beside(path, text);
  MUSTER_TRY(written);
  if (::rename(written->c_str(), path.c_str()) == 0)
    return {};
  const auto why = last_error();
  ::unlink(written->c_str());
  return of_system(path, "cannot be replaced", why);
}

result<login_files> login_files::of_user() {
  if (const auto* context = active_context())
    if (const auto contexts = context_files::of_user())
      return login_files(contexts->folder_of(context->name));
  if (const auto folder = user_settings_folder())
    return login_files(*folder);
  return fail(
      errc::failed_precondition,
      "cannot save a login: set HOME or XDG_CONFIG_HOME to an absolute path");
}

fs::path login_files::file_of(const host_port& node) const {
  // A host name cannot contain a slash.
  return folder_
         / ("login-" + node.host + ':' + std::to_string(node.port) + ".json");
}

result<std::optional<saved_login>>
login_files::find(const host_port& node) const {
  const auto path = file_of(node);
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    // In containers, HOME is often missing or belongs to another user.
    if (const auto why = last_error();
        why != std::errc::no_such_file_or_directory
        && why != std::errc::not_a_directory
        && ::access(folder_.c_str(), X_OK) == 0)
      return of_system(path, "cannot be read", why);
    return std::nullopt;
  }
  const std::string text{std::istreambuf_iterator<char>(in), {}};
  const auto parsed = parse_or_null(text);
  const auto* fields = parsed.if_object();
  if (fields == nullptr || string_at(*fields, "accessToken").empty())
    return fail(errc::data_loss,
                path.string()
                    + " is not a valid login file; remove it with 'musterctl "
                      "logout --node "
                    + cluster::address_text(node.host, node.port) + "'");
  saved_login out{string_at(*fields, "username"),
                  string_at(*fields, "accessToken")};
  if (fields->contains("ca"))
    out.ca = string_at(*fields, "ca");
  out.refresh_token = string_at(*fields, "refreshToken");
  out.members = strings_at(*fields, "members");
  return out;
}

std::vector<std::pair<host_port, saved_login>>
login_files::logins_listing(const host_port& member) const {
  constexpr std::string_view prefix = "login-";
  const auto address = cluster::address_text(member.host, member.port);
  std::vector<std::pair<host_port, saved_login>> out;
  std::error_code ignored;
  for (const auto& file : fs::directory_iterator(folder_, ignored)) {
    const auto name = file.path().stem().string();
    const auto colon = name.rfind(':');
    if (file.path().extension() != ".json" || !name.starts_with(prefix)
        || colon == std::string::npos)
      continue;
    const host_port node{
        name.substr(prefix.size(), colon - prefix.size()),
        parse_number<std::uint16_t>(name.substr(colon + 1)).value_or(0)};
    if (auto login = find(node).value_or(std::nullopt);
        login && std::ranges::count(login->members, address) > 0)
      out.emplace_back(node, std::move(*login));
  }
  std::ranges::sort(out, std::ranges::greater{}, [&](const auto& each) {
    return fs::last_write_time(file_of(each.first), ignored);
  });
  return out;
}

result<std::optional<saved_login>>
login_files::find_for_cluster(const host_port& node) const {
  auto own = find(node);
  MUSTER_TRY(own);
  std::error_code ignored;
  for (const auto& [other, login] : logins_listing(node))
    // A login without TLS never replaces one with TLS.
    if (!*own
        || (login.user == (*own)->user && (login.ca || !(*own)->ca)
            && fs::last_write_time(file_of(other), ignored)
                   > fs::last_write_time(file_of(node), ignored)))
      return login;
  return own;
}

result<void> login_files::forget_member(const host_port& node) const {
  for (auto& [other, login] : logins_listing(node)) {
    std::erase(login.members, cluster::address_text(node.host, node.port));
    // The file's time decides which login is the newest.
    std::error_code ignored;
    const auto written = fs::last_write_time(file_of(other), ignored);
    MUSTER_TRY(save(other, login));
    fs::last_write_time(file_of(other), written, ignored);
  }
  return {};
}

result<void> login_files::save(const host_port& node,
                               const saved_login& login) const {
  json::object fields{{"username", login.user}, {"accessToken", login.token}};
  if (login.ca)
    fields["ca"] = *login.ca;
  if (!login.refresh_token.empty())
    fields["refreshToken"] = login.refresh_token;
  if (!login.members.empty())
    fields["members"] = json::value_from(login.members);
  return replace_private_file(file_of(node), json::serialize(fields) + '\n');
}

result<bool> login_files::remove(const host_port& node) const {
  std::vector paths{file_of(node)};
  for (const auto& each : logins_listing(node))
    paths.push_back(file_of(each.first));
  bool was_there = false;
  for (const auto& path : paths) {
    std::error_code why;
    was_there = fs::remove(path, why) || was_there;
    if (why)
      return of_system(path, "cannot be removed", why);
  }
  return was_there;
}

result<void> login_files::remove_all() const {
  std::error_code why;
  for (const auto& file : fs::directory_iterator(folder_, why))
    if (file.path().filename().string().starts_with("login-")
        && !fs::remove(file.path(), why) && why)
      return of_system(file.path(), "cannot be removed", why);
  return {};
}

} // namespace muster::ctl
