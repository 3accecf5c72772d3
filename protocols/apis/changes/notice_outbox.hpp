#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/api/handle_cell.hpp"
#include "muster/change.pb.h"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/frontend/webhooks/dispatcher.hpp"

/// The notices for the cluster's webhooks, which every partition queues itself.
namespace muster::changes {

/// `first` is a client of partition 0.
boost::asio::awaitable<result<pb::policies::WebhookList>>
read_webhooks(frontend::store first, frontend::consistency level);

/// The queues of all partitions together.
struct notice_queues {
  /// By the webhook's ID. The failure is that of the latest attempt.
  std::map<std::uint64_t, pb::changes::Queue> sums;
  /// The next deliveries of each partition.
  std::vector<pb::changes::Found> by_partition;
  /// The error of a partition that is missing from both.
  result<void> outcome;
};

/// Reads up to `limit` deliveries for each webhook and partition.
boost::asio::awaitable<notice_queues>
read_queues(api::node& node, api::request_meta meta,
            const pb::policies::WebhookList& webhooks, std::uint32_t limit);

class notice_outbox final : public frontend::webhook_outbox {
public:
  explicit notice_outbox(std::string datacenter)
      : datacenter_(std::move(datacenter)) {}

  boost::asio::awaitable<result<void>>
  read(api::node& node, std::vector<frontend::webhook_call>& to) override;
  boost::asio::awaitable<result<void>>
  record(api::node& node, partition_id partition,
         std::span<const frontend::webhook_attempt> attempts) override;

  /// These two report the last `read`. Any thread.
  void add_warnings(std::uint64_t now_ms,
                    std::vector<common::warning>& to) const;
  void add_metrics(common::metric_list& to) const;

private:
  const std::string datacenter_;
  /// By the webhook's name.
  api::handle_cell<std::map<std::string, pb::changes::Queue>> queues_;
};

} // namespace muster::changes
