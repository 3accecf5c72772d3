#include "tools/musterctl/client/login_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <system_error>

#include <boost/json.hpp>

#include "tools/musterctl/client/json_fields.hpp"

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

/// An absolute path in that variable; relative ones do not count (XDG Base
/// Directory Specification).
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
    return of_system(folder, "cannot be made", why);
  // Somebody else may have made it, for all to read.
  fs::permissions(folder, fs::perms::owner_all, why);
  if (why)
    return of_system(folder, "cannot be kept from others", why);
  return {};
}

/// `text` in a new file beside `path`, only for its owner.
result<fs::path> write_beside(const fs::path& path, const std::string& text) {
  std::string name = path.string() + ".XXXXXX";
  const int file = ::mkstemp(name.data()); // mode 0600
  if (file < 0)
    return of_system(name, "cannot be made", last_error());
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

result<login_files> login_files::of_user() {
  if (const auto config = folder_in("XDG_CONFIG_HOME"))
    return login_files(*config / "muster");
  if (const auto home = folder_in("HOME"))
    return login_files(*home / ".config" / "muster");
  return fail(errc::failed_precondition,
              "neither XDG_CONFIG_HOME nor HOME names a folder to keep a "
              "log-in in");
}

fs::path login_files::file_of(const host_port& node) const {
  // A host has no slash.
  return folder_
         / ("login-" + node.host + ':' + std::to_string(node.port) + ".json");
}

result<std::optional<saved_login>>
login_files::find(const host_port& node) const {
  const auto path = file_of(node);
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    if (const auto why = last_error();
        why != std::errc::no_such_file_or_directory)
      return of_system(path, "cannot be read", why);
    return std::nullopt;
  }
  const std::string text{std::istreambuf_iterator<char>(in), {}};
  boost::system::error_code broken;
  const auto parsed = json::parse(text, broken);
  const auto* fields = broken ? nullptr : parsed.if_object();
  if (fields == nullptr || text_in(*fields, "accessToken").empty())
    return fail(errc::data_loss,
                path.string()
                    + " holds no log-in; `musterctl logout` removes it");
  saved_login out{text_in(*fields, "username"),
                  text_in(*fields, "accessToken")};
  if (fields->contains("ca"))
    out.ca = text_in(*fields, "ca");
  out.refresh_token = text_in(*fields, "refreshToken");
  return out;
}

result<void> login_files::save(const host_port& node,
                               const saved_login& login) const {
  if (auto there = make_folder(folder_); !there)
    return there;
  json::object fields{{"username", login.user}, {"accessToken", login.token}};
  if (login.ca)
    fields["ca"] = *login.ca;
  if (!login.refresh_token.empty())
    fields["refreshToken"] = login.refresh_token;
  const auto path = file_of(node);
  const auto written = write_beside(path, json::serialize(fields) + '\n');
  if (!written)
    return std::unexpected(written.error());
  if (::rename(written->c_str(), path.c_str()) == 0)
    return {};
  const auto why = last_error();
  ::unlink(written->c_str());
  return of_system(path, "cannot be replaced", why);
}

result<bool> login_files::remove(const host_port& node) const {
  const auto path = file_of(node);
  std::error_code why;
  const bool was_there = fs::remove(path, why);
  if (why)
    return of_system(path, "cannot be removed", why);
  return was_there;
}

} // namespace muster::ctl
