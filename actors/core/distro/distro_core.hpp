#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/distro/outbox.hpp"
#include "actors/core/distro/pulls.hpp"
#include "actors/core/distro/ring.hpp"
#include "actors/core/distro/table.hpp"
#include "actors/core/distro/tombstones.hpp"
#include "actors/core/distro/types.hpp"

namespace muster::distro {

/// Effects, in this order: orders before the answers that rest on them.
struct output {
  std::vector<order> orders;
  struct incoming {
    node_id from;
    std::uint64_t id = 0;
    client_call call;
  };
  std::vector<incoming> calls; ///< to be done here, then `answer`
  struct ended {
    std::uint64_t id = 0;
    call_answer answer;
  };
  std::vector<ended> answers; ///< of this node's calls
  std::vector<outgoing> messages;
};

/// Distro of one node: what every node owns, told to all others at once and
/// compared every few seconds; who takes over when a node goes; calls for
/// clients of other nodes. Owned by the distro actor; not thread-safe.
///
/// Messages may be lost, doubled and reordered: a publication's greater origin
/// wins, and comparison repairs the rest. Keeps nothing across a crash:
/// a successor is given what services show (`found`) and asks its peers.
class distro_core {
public:
  /// `revisions` outlives it.
  distro_core(node_life self, const distro_settings& settings,
              naming::revision_clock& revisions, steady_time now);

  /// From a service's view, before anything else.
  void found(publication_ptr p);

  /// What an earlier process of this node knew at its end, at `until` (ages ago
  /// if there is no word of one); before anything else. It counts only if no
  /// peer that has been there longer answers at start: such a peer knows what
  /// became of it since.
  void remember(std::vector<publication_ptr> all, steady_time until);

  /// The members changed; the first call starts the load.
  void set_members(ring_ptr now_members, steady_time now);

  /// A service's own change, or that it let one go
  /// (service_core::take_changes).
  void changed(publication_ptr p, steady_time now);

  /// Sends another node's publication along with this node's next changes.
  void pass_on(const publication_name& name, steady_time now) {
    if (auto known = table_.find(name); known && known->from.owner != self_)
      tell(std::move(known), now);
  }

  /// A DistroMessage of another node. What does not parse is dropped.
  void receive(node_id from, std::string_view bytes, steady_time now);

  /// While this is set, comparisons remove nothing. A node that was cut off or
  /// paused would otherwise drop a client that has moved, if its former owner
  /// responds before its new one.
  void hold_removals(bool holds) noexcept { holds_removals_ = holds; }

  /// Messages to that node do not get out.
  void unsent(node_id to, steady_time now);

  /// The actor of a service has missed orders.
  void missed(const service_key& key) { missed_.insert(key); }
  bool has_missed() const noexcept { return !missed_.empty(); }

  /// Has another node do something; its end is in `output::answers`.
  std::uint64_t call(node_id to, const client_call& call, steady_time now);

  /// Of an incoming call.
  void answer(const output::incoming& call, const call_answer& answer);

  void tick(steady_time now);

  output take_output(steady_time now);

  /// When `take_output` has changes to tell; nullopt: nothing waits.
  std::optional<steady_time> flush_due() const noexcept;

  /// All that could be learned at start has been asked for.
  bool loaded() const noexcept { return loaded_; }
  /// Repeats the load if it learned nothing certain and skipped a peer that has
  /// been seen since. That happens when a node starts before it is a member, or
  /// while it is cut off. Call it whenever `loaded()` becomes true, until it stays
  /// true: the load is repeated until a serving peer, if there is one, has sent
  /// everything.
  void reload_if_incomplete(steady_time now);
  /// Makes the load count as incomplete, because the node has missed changes.
  void invalidate_load();
  /// Until the next complete load, peers must not rely on this node's table,
  /// because it is not a member yet.
  void mark_incomplete() noexcept { is_incomplete_ = true; }
  std::size_t size() const noexcept { return table_.size(); }
  const table& known() const noexcept { return table_; }

private:
  struct peer_state {
    pulls asks;
    enum class load : std::uint8_t {
      waiting,
      running,
      complete,
      given_up
    } loading = load::waiting;
    bool unsent = false;
    bool knows = false;   ///< it does not only remember
    bool was_serving = false; ///< when the load from it began
    std::size_t lost = 0; ///< pulls in a row
    /// At start, of parts that do not fit into one answer: what it only
    /// remembers and has told.
    std::vector<publication_ptr> told;
  };
  struct called {
    node_id to;
    steady_time deadline;
  };

  std::vector<node_id> reachable() const;
  bool is_weak(const publication& p, const publication& mine,
               node_id from) const;
  void merge(const publication_ptr& p, node_id from);
  bool repeat_deregistration(const publication& p, node_id from);
  void merge_removal(const publication_ptr& p, const publication_ptr& mine);
  void resolve_claim(const publication& decided);
  void put_order(order::what kind, publication_ptr p);
  void settle(const publication_ptr& p);
  void reassess();
  void welcome();
  void tell(publication_ptr p, steady_time now);
  void flush_changes(steady_time now);
  void send_verify();
  void on_verify(node_id from, std::uint64_t boot, const pb::DistroVerify& m,
                 steady_time now);
  void on_pull(node_id from, std::uint64_t boot, const pb::DistroPull& m,
               steady_time now);
  void on_pulled(node_id from, std::uint64_t boot, const pb::DistroPulled& m,
                 steady_time now);
  void on_call(node_id from, const pb::DistroCall& m);
  void on_answer(node_id from, const pb::DistroAnswer& m);
  void end_call(std::uint64_t id, error why);
  void pump(node_id to, steady_time now);
  void load(steady_time now);
  void take_remembered();
  bool only_remembers(steady_time now) const;
  void resend_missed();

  const node_life self_;
  const distro_settings& settings_;
  naming::revision_clock& revisions_;
  table table_;
  key_pool keys_;
  tombstones deregistered_;
  /// The newest claims of other nodes on publications of this node, until the
  /// service has decided on them.
  table claims_;
  ring_ptr ring_;
  std::map<node_id, peer_state> peers_;
  /// Owners of publications that are gone for good or for now.
  std::set<node_life> dead_;
  std::set<service_key> missed_;
  /// When each member's process last returned after having been down.
  std::map<node_life, steady_time> returned_at_;

  std::vector<publication_ptr> untold_;
  std::optional<steady_time> flush_at_;
  steady_time verify_at_;
  steady_time started_;
  /// When the load began, or last received a response.
  steady_time progressed_;
  bool loaded_ = false;
  /// A peer that knew told all it knows.
  bool informed_ = false;
  bool has_reloaded_ = false;
  bool is_incomplete_ = false;
  bool holds_removals_ = false;
  /// What this node and peers that also only remember knew at `until_`, or
  /// shortly before. Empty once the load is over.
  table remembered_;
  std::optional<steady_time> until_;

  outbox out_;
  output output_;
  std::map<std::uint64_t, called> calls_;
  std::uint64_t last_call_ = 0;
  std::size_t incoming_ = 0;
};

} // namespace muster::distro
