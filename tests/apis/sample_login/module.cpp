#include "tests/apis/sample_login/module.hpp"

#include <fstream>
#include <set>
#include <stop_token>
#include <utility>

#include <crypt.h>

#include "actors/core/base/split.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster::sample_login {
namespace {

bool matches_hash(const std::string& password, const std::string& hash) {
  const auto memory = std::make_unique<crypt_data>();
  const char* computed = crypt_r(password.c_str(), hash.c_str(), memory.get());
  // The hash function ignores whatever follows a NUL byte.
  return computed != nullptr && !password.contains('\0')
         && crypto::constant_time_equal(computed, hash);
}

class file_provider final : public common::auth_provider {
public:
  explicit file_provider(api_settings own) : own_(std::move(own)) {}

  std::set<std::string> managed_roles() const override {
    const auto roles = values::items(own_.roles);
    return std::set<std::string>(roles.begin(), roles.end());
  }

  result<common::provided_user>
  log_in(const std::string& name, const std::string& password,
         const std::stop_token& /*stop*/) override {
    std::ifstream users(own_.file);
    for (std::string line; std::getline(users, line);) {
      const auto fields = split(line, ':');
      if (fields.size() == 3 && fields[0] == name
          && matches_hash(password, std::string(fields[1])))
        return common::provided_user{name, values::items(fields[2])};
    }
    if (!users.eof())
      return fail(errc::unavailable, "cannot read " + own_.file);
    return fail(errc::unauthenticated, "unknown user or wrong password");
  }

private:
  const api_settings own_;
};

class login_module final : public frontend::api_module {
public:
  std::shared_ptr<common::auth_provider>
  make_auth_provider(const keys::setting_groups& all) const override {
    return std::make_shared<file_provider>(all.of<api_settings>());
  }
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<login_module>();
}

} // namespace muster::sample_login
