// musterd-change-row DIRECTORY GROUP DATA_ID CONTENT: gives a config another
// content in the tables of a node that does not run, and there alone: what a
// lost write, a flipped bit or a fault in the server could leave.
//
// musterd-change-row --append DIRECTORY PARTITION: appends the command on
// standard input to such a node's log, as a newer version could have done.
#include <cstdio>
#include <iostream>
#include <iterator>
#include <memory>
#include <string>

#include "actors/core/model/apply.hpp"
#include "actors/core/model/config/tables.hpp"
#include "storage/rocksdb/engine.hpp"

namespace {

using namespace muster;

result<void> change(const std::string& directory, const config_key& key,
                    const std::string& content) {
  storage::engine_options options;
  options.data.directory = directory;
  // Not written: the directory has an identity.
  options.data.fresh = {node_id{1}, "none", 1};
  const auto engine = storage::engine::open(options);
  if (!engine)
    return std::unexpected(engine.error());
  const auto group = model::config_partition(key.space, key.group,
                                             (*engine)->owner().partitions);
  auto& tables = (*engine)->tables();
  const auto batch = tables.begin();
  auto& rows = batch->of(group);
  auto row = model::config_table::get(rows, model::key_of(key));
  if (!row)
    return fail(errc::not_found, "there is no such config");
  row->set_content(content);
  model::config_table::put(rows, model::key_of(key), *row);
  if (auto done = batch->commit(); !done)
    return done;
  return tables.flush();
}

result<void> append(const std::string& directory, partition_id partition,
                    const std::string& command) {
  storage::engine_options options;
  options.data.directory = directory;
  const auto engine = storage::engine::open(options);
  if (!engine)
    return std::unexpected(engine.error());
  const auto log = (*engine)->logs().load(partition);
  if (!log)
    return std::unexpected(log.error());
  const raft::append_batch batch{
      partition,
      {},
      {{log->last_term, log->last.next(), raft::entry_kind::command,
        std::make_shared<const std::string>(command)}}};
  return (*engine)->logs().append({&batch, 1});
}

} // namespace

int main(int argc, char** argv) {
  const bool appends = argc == 4 && std::string(argv[1]) == "--append";
  if (argc != 5 && !appends) {
    std::fputs("wanted: DIRECTORY GROUP DATA_ID CONTENT\n", stderr);
    return 2;
  }
  const auto done =
      appends ? append(argv[2], partition_id{std::stoull(argv[3])},
                       {std::istreambuf_iterator<char>{std::cin}, {}})
              : change(argv[1], {"public", argv[2], argv[3]}, argv[4]);
  if (!done)
    std::fprintf(stderr, "%s\n", done.error().message.c_str());
  return done ? 0 : 1;
}
