#include "storage/mysql/connection.hpp"

#include <set>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "storage/mysql/link.hpp"

namespace muster::storage::mysql {

namespace {

/// The server must wait to send more rows while a batch is being imported.
constexpr const char* reader_rules =
    "SET net_write_timeout = 600, group_concat_max_len = 1048576";
/// Without a strict mode, the server would truncate content silently. The last
/// setting releases the cursors that a frozen node has locked.
constexpr const char* writer_rules =
    "SET sql_mode = 'STRICT_ALL_TABLES,ANSI_QUOTES,NO_BACKSLASH_ESCAPES,"
    "NO_ENGINE_SUBSTITUTION', autocommit = 1, innodb_lock_wait_timeout = 5, "
    "lock_wait_timeout = 5, wait_timeout = 60";
/// The name of a lock is global, and has at most 64 characters.
constexpr const char* name_lock =
    "SET @claim = LEFT(CONCAT('muster ', DATABASE()), 64)";

sql::column_type type_of(const sql::row& column) {
  constexpr std::int64_t widest = 1'000'000;
  const auto& type = column.at("type");
  // The width of a TEXT column is in bytes.
  const auto width = parse_number<std::int64_t>(column.at("width")).value_or(0)
                     / (type.ends_with("text") ? 4 : 1);
  return {.width = width > widest ? 0 : static_cast<int>(width),
          .is_timestamp = type == "datetime" || type == "timestamp",
          .lacks_emoji = column.at("charset") != "utf8mb4"};
}

class connection final : public sql::writer {
public:
  connection(const database_url& url, const host_port& at, purpose to,
             const std::stop_token& stop)
      : host_(at.host), link_(url, at, to, stop) {
    run(reader_rules);
    if (to == purpose::read)
      return;
    run(writer_rules);
    run(name_lock);
    require_primary();
    // This marks Amazon Aurora's readers, and changes only at a restart.
    if (!run("SHOW VARIABLES WHERE Variable_name = 'innodb_read_only' "
             "AND Value = 'ON'")
             .empty())
      refuse_as_read_only();
    const auto server = run("SELECT @@max_allowed_packet AS most").at(0);
    packet_bytes_max_ = parse_number<std::size_t>(server.at("most"))
                            .value_or(packet_bytes_max_);
  }

  void require_primary() override {
    const auto flag = run("SELECT @@read_only AS flag").at(0).at("flag");
    if (flag != "0" && flag != "OFF")
      refuse_as_read_only();
  }

  std::vector<sql::row> run(const std::string& statements) override {
    // The server would close the connection.
    if (statements.size() + 1 >= packet_bytes_max_)
      throw state_error{{errc::out_of_range,
                         "MySQL: the row is too large for max_allowed_packet"}};
    std::vector<sql::row> rows;
    if (!statements.empty())
      select(statements,
             [&rows](const sql::row& each) { rows.push_back(each); });
    return rows;
  }

  void select(const std::string& query,
              const sql::row_visitor& visit) override {
    link_.run(query, visit);
  }

  void select_keys(const std::string& query,
                   const sql::row_visitor& visit) override {
    select(query, visit);
  }

  void begin(isolation level) override {
    run(level == isolation::read_committed
            ? "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; START "
              "TRANSACTION"
            : "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; "
              "START TRANSACTION WITH CONSISTENT SNAPSHOT");
  }

  bool lock_schema(bool waits) override {
    const auto rows = run(waits ? "SELECT GET_LOCK(@claim, 5) AS is_mine"
                                : "SELECT GET_LOCK(@claim, 0) AS is_mine");
    return rows.at(0).at("is_mine") == "1";
  }

  void unlock_schema() override { run("SELECT RELEASE_LOCK(@claim)"); }

  bool has_table(const std::string& name) override {
    if (tables_.empty())
      select("SHOW TABLES", [this](const sql::row& each) {
        tables_.insert(each.begin()->second);
      });
    return tables_.contains(name);
  }

  sql::schema describe(const std::vector<std::string>& tables) override {
    tables_.clear();
    std::string names;
    for (const auto& name : tables)
      names.append(names.empty() ? "" : ", ").append(quote(name));
    const auto chosen =
        " WHERE table_schema = DATABASE() AND table_name IN (" + names + ")";
    const auto unfit =
        run("SELECT table_name AS name FROM information_schema.tables" + chosen
            + " AND engine IN ('MyISAM', 'Aria', 'MEMORY')");
    if (!unfit.empty())
      throw state_error{{errc::failed_precondition,
                         "MySQL: the table " + unfit.front().at("name")
                             + " has no transactions; convert it to InnoDB"}};
    sql::schema out;
    for (const auto& each :
         run("SELECT table_name AS owner, column_name AS name, data_type AS "
             "type, "
             "character_maximum_length AS width, character_set_name AS charset "
             "FROM information_schema.columns"
             + chosen))
      out[each.at("owner")][each.at("name")] = type_of(each);
    return out;
  }

  void define(const std::string& statements) override {
    run(statements);
    tables_.clear();
    begin(isolation::read_committed);
  }

  /// AUTO_INCREMENT follows explicit IDs by itself.
  void advance_sequence(const std::string& /*table*/,
                        const std::string& /*column*/) override {}

  /// `writer_rules` make the quote the only special character.
  std::string quote(const std::string& text) override {
    if (!is_utf8(text))
      throw state_error{{errc::out_of_range, "MySQL: a value is not UTF-8"}};
    std::string out = "'";
    for (const char c : text)
      out.append(c == '\'' ? 2 : 1, c);
    return out + '\'';
  }

  /// `select` converts it.
  std::string as_unix_ms(const std::string& column) const override {
    return column;
  }

  std::string timestamp_of(const std::string& unix_ms) const override {
    return '\''
           + link_.times().text_of(
               parse_number<std::int64_t>(unix_ms).value_or(0))
           + '\'';
  }

  std::string joined(const std::string& column,
                     const std::string& order) const override {
    return "GROUP_CONCAT(" + column + " ORDER BY " + order + ")";
  }

  /// The first comparison can use an index, but may ignore case.
  std::string equals(const std::string& column,
                     const std::string& literal) const override {
    return column + " = " + literal + " AND CAST(CONVERT(" + column
           + " USING utf8mb4) AS BINARY) = CAST(" + literal + " AS BINARY)";
  }

  /// Only the form for several tables turns a subquery into a join.
  std::string delete_from(const std::string& table) const override {
    return "DELETE " + table + " FROM " + table;
  }

  sql::type_names types() const override {
    return {.keys_need_width = true,
            .text = "longtext",
            .serial = "bigint NOT NULL AUTO_INCREMENT",
            .local_time = "datetime(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3)",
            .instant = "timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP",
            .table_options = " ENGINE = InnoDB ROW_FORMAT = DYNAMIC "
                             "CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"};
  }

private:
  [[noreturn]] void refuse_as_read_only() const {
    throw state_error{{errc::unavailable, "MySQL: " + host_ + " is read-only"}};
  }

  std::string host_;
  link link_;
  std::size_t packet_bytes_max_ = std::size_t{1} << 20U;
  std::set<std::string> tables_; ///< empty until it is needed
};

} // namespace

std::unique_ptr<sql::writer> open_writer(const database_url& url,
                                         const std::stop_token& stop) {
  error why{errc::unavailable, {}};
  for (const auto& host : url.hosts) {
    auto made = sql::guarded([&] {
      return std::make_unique<connection>(url, host, purpose::write, stop);
    });
    if (made)
      return std::move(*made);
    why.message.append(why.message.empty() ? "" : "; ")
        .append(made.error().message);
    if (made.error().code != errc::unavailable)
      why.code = made.error().code;
    if (stop.stop_requested())
      break;
  }
  throw state_error{std::move(why)};
}

result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url) {
  return sql::guarded([&]() -> std::unique_ptr<sql::session> {
    auto made = std::make_unique<connection>(url, url.hosts.front(),
                                             purpose::read, std::stop_token{});
    made->run("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; "
              "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
    return made;
  });
}

} // namespace muster::storage::mysql
