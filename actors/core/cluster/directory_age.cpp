#include "actors/core/cluster/directory_age.hpp"

#include <algorithm>
#include <iterator>

#include "actors/core/cluster/members.hpp"

namespace muster::cluster {

namespace {

/// Every hello carries these entries.
constexpr int uses_kept = 64;

/// Whether the directory's history includes that use.
bool has_seen(const pb::DirectoryAge& directory, const pb::DirectoryUse& use) {
  // A process's earlier message may arrive after its current one.
  if (directory.now().process() == use.process())
    return directory.now().age() + 1 >= use.age();
  const auto& before = directory.before();
  const auto found =
      std::ranges::find(before, use.process(), &pb::DirectoryUse::process);
  if (found != before.end())
    return found->age() >= use.age();
  // The directory may have dropped that entry from its history.
  return before.size() == uses_kept && before[0].age() > use.age();
}

} // namespace

void advance_age(pb::DirectoryAge& directory, std::uint64_t process) {
  auto& now = *directory.mutable_now();
  auto& before = *directory.mutable_before();
  if (now.age() > 0 && now.process() != process)
    *before.Add() = now;
  if (before.size() > uses_kept)
    before.erase(before.begin());
  now.set_process(process);
  now.set_age(now.age() + 1);
}

result<void> check_age(const pb::KnownDirectories& known,
                       const pb::PeerHello& theirs) {
  // Nodes of the first version report no age.
  if (!theirs.has_age())
    return {};
  const auto last = std::ranges::find(known.members(), theirs.from(),
                                      &pb::KnownDirectory::node);
  if (last == known.members().end()
      || last->incarnation() != theirs.incarnation()
      || has_seen(theirs.age(), last->last()))
    return {};
  const auto& at = theirs.address();
  const auto address = address_text(at.host(), at.http_port());
  return fail(
      errc::failed_precondition,
      address
          + " was started with an older copy of its data directory, which may "
            "lack acknowledged writes. Stop it, and start the original if that "
            "still exists. Otherwise, run 'musterctl member remove "
          + address
          + "', restart the node with an empty data directory, and run "
            "'musterctl member add "
          + address + "'");
}

bool note_age(pb::KnownDirectories& known, const pb::PeerHello& theirs) {
  if (!theirs.has_age())
    return false;
  const auto& now = theirs.age().now();
  auto& all = *known.mutable_members();
  auto last = std::ranges::find(all, theirs.from(), &pb::KnownDirectory::node);
  if (last == all.end()) {
    all.Add()->set_node(theirs.from());
    last = std::prev(all.end());
  } else if (last->incarnation() == theirs.incarnation()
             && last->last().age() >= now.age()) {
    // Earlier releases stored the age without the command set.
    if (last->command_set() != 0 || theirs.command_set() == 0)
      return false;
    last->set_command_set(theirs.command_set());
    return true;
  }
  last->set_command_set(theirs.command_set());
  last->set_incarnation(theirs.incarnation());
  *last->mutable_last() = now;
  return true;
}

} // namespace muster::cluster
