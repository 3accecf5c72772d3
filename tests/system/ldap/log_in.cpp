// ldap-login SETTING...: logs in whom standard input names, one a line as
// NAME<tab>PASSWORD, by the directory of the settings. Answers a line each,
// with tabs: "ok", name, DN, roles; or the code of the error and its text.
#include <iostream>
#include <string>

#include "actors/node/settings/settings.hpp"
#include "actors/support/accounts/ldap/directory.hpp"

using namespace muster;

namespace {

std::string answer(ldap::directory& to, const std::string& line) {
  const auto tab = line.find('\t');
  const auto who = to.log_in(line.substr(0, tab), line.substr(tab + 1));
  if (!who)
    return std::string(to_string(who.error().code)) + '\t'
           + who.error().message;
  auto out = "ok\t" + who->name + '\t' + who->dn + '\t';
  for (const auto& role : who->roles)
    out += role + ' ';
  return out;
}

} // namespace

int main(int argc, char** argv) {
  const auto loaded = load_settings(argc, argv, {});
  if (!loaded) {
    std::cerr << loaded.error().message << '\n';
    return settings_exit_code;
  }
  const auto from = ldap::check(loaded->values.ldap);
  if (!from) {
    std::cerr << from.error().message << '\n';
    return settings_exit_code;
  }
  ldap::directory to(*from);
  for (std::string line; std::getline(std::cin, line);)
    std::cout << answer(to, line) << std::endl;
}
