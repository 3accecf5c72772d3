#include "actors/core/model/accounts/adoption.hpp"

namespace muster::model {

result<void> check_adoption(const pb::UserAdopt& command,
                            const std::string* source) {
  if (source == nullptr && command.must_exist())
    return fail(errc::not_found, "user " + command.name() + " not exist!");
  // Otherwise anyone who can choose a name at the source could take over this
  // user.
  if (source != nullptr && *source != command.source())
    return fail(errc::already_exists,
                "user '" + command.name()
                    + "' already exists and does not come from '"
                    + command.source() + "'!");
  return {};
}

} // namespace muster::model
