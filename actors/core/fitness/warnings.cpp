#include "actors/core/fitness/warnings.hpp"

#include <algorithm>
#include <chrono>

#include "actors/core/fitness/limits.hpp"

namespace muster::fitness {

namespace {

std::string address_of(node_id id, const cluster::member_list& members) {
  const auto* member = members.find(id);
  return member != nullptr
             ? cluster::address_text(member->host, member->http_port)
             : "(unlisted)";
}

std::string in_seconds(milliseconds duration) {
  return std::to_string(
             std::chrono::round<std::chrono::seconds>(duration).count())
         + " s";
}

std::string lost_share() {
  return "at least " + std::to_string(limits{}.loss_percent)
         + "% of the packets";
}

std::string evidence_of(const report& own) {
  const auto duration = in_seconds(own.evidence);
  switch (own.cause) {
  case ailment::storage_stopped:
    return "its disk is full or reports errors, or its files are gone";
  case ailment::slow_disk:
    return "a write has waited " + duration + " for its disk";
  case ailment::apply_lag:
    return "its data has fallen " + duration + " behind";
  case ailment::pauses:
    return "its process was paused repeatedly, for " + duration + " in total";
  case ailment::isolated:
    return "it has not reached a majority of the members for " + duration;
  case ailment::unstable_network:
    return "it has lost contact with the majority repeatedly, within "
           + duration;
  case ailment::packet_loss:
    return "its links to most members lose " + lost_share();
  case ailment::none:
    break;
  }
  return {};
}

std::string remedy_for(ailment cause) {
  switch (cause) {
  case ailment::storage_stopped:
    return "Free space or repair the disk; its log has the error";
  case ailment::slow_disk:
    return "Check the disk, and what else writes to it";
  case ailment::apply_lag:
    return "Check its disk, its CPU, and the bandwidth and MTU of its network";
  case ailment::pauses:
    return "Check its CPU limit, swapping and the load of its host";
  case ailment::isolated:
    return "Check that the others run, and the network and firewall in between";
  case ailment::unstable_network:
  case ailment::packet_loss:
    return "Check its network interface, cable and switch port";
  case ailment::none:
    break;
  }
  return {};
}

std::string unfit_message(const report& own,
                          const cluster::member_list& members) {
  const auto address = address_of(members.self, members);
  const auto diagnosis =
      "member " + address + " is unfit: " + evidence_of(own) + ". ";
  if (own.cause == ailment::isolated)
    return diagnosis + remedy_for(own.cause);
  if (!own.steps_aside)
    return diagnosis + "It keeps serving, because too few members are fit. "
           + remedy_for(own.cause);
  return diagnosis + "The other members do its work. " + remedy_for(own.cause)
         + ". If that takes long and it is not drained yet, run 'musterctl "
           "member drain "
         + address + "'";
}

/// Both ends use the same words, so that the status shows the link once.
std::string link_name(node_id other, const cluster::member_list& members) {
  const auto own_end = address_of(members.self, members);
  const auto other_end = address_of(other, members);
  return "members " + std::min(own_end, other_end) + " and "
         + std::max(own_end, other_end);
}

std::string link_message(const peer_view& other,
                         const cluster::member_list& members) {
  if (other.is_lossy)
    return link_name(other.id, members)
           + " cannot reach each other reliably, because their link loses "
           + lost_share()
           + ". Check the interfaces, cables and switch ports between them";
  return link_name(other.id, members)
         + " cannot reach each other, so their traffic passes through another "
           "member. Check the network, its MTU, the firewall and the "
           "certificates between them";
}

std::string silence_message(const peer_view& other,
                            const cluster::member_list& members) {
  return "member " + address_of(other.id, members)
         + " has stopped responding, also through other members. Check its "
           "process, host and network";
}

} // namespace

std::string not_ready_reason(const report& own) {
  return own.steps_aside ? "the node is unfit: " + evidence_of(own) : "";
}

std::vector<cluster::member_warning>
warnings(const cluster_view& view, const cluster::member_list& members) {
  std::vector<cluster::member_warning> out;
  if (view.own.cause != ailment::none)
    out.push_back({"member_unfit", unfit_message(view.own, members)});
  // An isolated node would blame all the healthy ones.
  if (view.own.cause == ailment::isolated)
    return out;
  for (const auto& other : view.peers)
    if (other.is_link_faulty)
      out.push_back({"link_broken", link_message(other, members)});
    else if (other.is_silent)
      out.push_back({"member_silent", silence_message(other, members)});
  return out;
}

log_lines describe_changes(const cluster_view& before,
                           const cluster_view& after,
                           const cluster::member_list& members) {
  log_lines out;
  if (after.own.cause == ailment::none) {
    if (before.own.cause != ailment::none)
      out.recoveries.emplace_back("this node is fit again");
  } else if (before.own.cause != after.own.cause
             || before.own.steps_aside != after.own.steps_aside) {
    out.faults.push_back(unfit_message(after.own, members));
  }
  for (const auto& other : after.peers) {
    const auto* earlier = before.find(other.id);
    const bool was_faulty = earlier != nullptr && earlier->is_link_faulty;
    if (other.is_link_faulty && !was_faulty)
      out.faults.push_back(link_message(other, members));
    else if (was_faulty && !other.is_link_faulty && other.link_works)
      out.recoveries.push_back(link_name(other.id, members)
                               + " reach each other again");
  }
  return out;
}

} // namespace muster::fitness
