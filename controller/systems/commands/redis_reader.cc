// Reads Redis and Valkey by their own client. A script on the server goes through the keys, a few thousand or
// a few megabytes at a time, so that the application's commands run in between. Keys that differ only in
// their ids are one table.

#include "controller/guesses/guesses.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/reader.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::commands {
namespace {

/// Takes the port, and the prefix of the marks. Without a prefix, it only logs in. The server overwrites its
/// own arguments, but the supervisor has them too. A replica in a cluster gives no rows, because it refuses
/// to read keys, and its primary has the same.
constexpr std::string_view kRedisScript = R"sh(
client=$(command -v valkey-cli || command -v redis-cli) || { echo 'redis-cli is missing' >&2; exit 127; }
ask() { "$client" -h 127.0.0.1 -p "$port" --raw "$@" < /dev/null 2>&1; }
arguments() { cat /proc/[0-9]*/cmdline | tr '\0' '\n'; }
passwords() {
  for name in REDIS_PASSWORD VALKEY_PASSWORD REDISCLI_AUTH; do first $name && echo; done
  {
    arguments
    { arguments; first REDIS_ARGS; } | tr ' ' '\n' | while read -r word; do
      case $word in /*.conf) tr ' \t' '\n\n' < "$word" ;; *) printf '%s\n' "$word" ;; esac
    done | tr -d "\"'\r"
  } | sed -n '/^-*requirepass$/{n;p;}' | while read -r word; do
    printf '%s\n' "$word"
    case $word in \$*) printenv "$(printf %s "$word" | tr -d '${}')" ;; esac
  done
}
port=$1 said=$(unset REDISCLI_AUTH VALKEYCLI_AUTH; port=$1; ask PING)
case $said in
  NOAUTH*) REDISCLI_AUTH=$(passwords 2> /dev/null | while read -r word; do
      [ "$(export REDISCLI_AUTH="$word"; ask PING)" = PONG ] && printf %s "$word" && break
    done)
    unset VALKEYCLI_AUTH; export REDISCLI_AUTH
    [ -z "$REDISCLI_AUTH" ] || said=PONG ;;
  *) unset REDISCLI_AUTH VALKEYCLI_AUTH ;;
esac
[ "$said" = PONG ] || { printf '%s\n' "$said" >&2; exit 1; }
[ -n "$2" ] || { ask INFO; exit; }
lua=$(cat) spaces=$(ask INFO keyspace)
case $(ask INFO) in *role:slave*cluster_enabled:1*) exit ;; esac
case $spaces in '# Keyspace'*) ;; *) printf '%s\n' "$spaces" >&2; exit 1 ;; esac
for number in $(printf '%s\n' "$spaces" | sed -n 's/^db\([0-9]*\):.*/\1/p'); do
  cursor=
  while [ "$cursor" != 0 ]; do
    page=$(ask -n "$number" EVAL "$lua" 0 "${cursor:-0}" "$2" "$number")
    cursor=${page%%[!0-9]*}
    [ -n "$cursor" ] || { printf '%s\n' "$page" >&2; exit 1; }
    printf '%s\n' "$page"
  done
done)sh";

/// Gives the next cursor, and a line for each row: the database, the key, the row's number in it, and pairs
/// of a name and a value. A hash about one write is a row. Otherwise each entry with a mark is one. A line
/// before it says whether it `dumps`. Each hash is then a row, and so is each other entry. But a key that
/// does not begin with one of `compared` is a single row with a digest, or with its size if it is large.
constexpr std::string_view kRedisScan = R"lua(
local cursor, prefix, lines = ARGV[1], ARGV[2], {}
-- The bytes that it may still read. One that it prints costs about as much as eight.
local budget = 4 * 1024 * 1024
local function has(text)
  budget = budget - #text
  return dumps or text:lower():find(prefix, 1, true)
end
local digits = {}
for byte = 0, 255 do digits[string.char(byte)] = ('%02x'):format(byte) end
local function is_compared(key)
  local name = ARGV[3] == '0' and key or ARGV[3] .. '/' .. key
  for _, start in ipairs(compared) do if name:sub(1, #start) == start then return true end end
  return not dumps
end
local function add(key, number, cells)
  if not has(key .. ' ' .. table.concat(cells, ' ')) then return end
  local fields = {ARGV[3], key, tostring(number)}
  for _, cell in ipairs(cells) do fields[#fields + 1] = cell end
  for i, field in ipairs(fields) do fields[i] = field:gsub('.', digits) end
  lines[#lines + 1] = table.concat(fields, '\t')
  budget = budget - 4 * #lines[#lines]
end
local function is_record(key, cells)
  local only
  for mark in (key .. ' ' .. table.concat(cells, ' ')):lower():gmatch(prefix .. '%d+') do
    if (only or mark) ~= mark then return false end
    only = mark
  end
  for i = 1, #cells, 2 do if has(cells[i]) or cells[i]:find('^%d') then return not only end end
  return true
end
local readers = {list = {'LRANGE', 0, -1}, set = {'SMEMBERS'}, zset = {'ZRANGE', 0, -1}}
local function read(key)
  local kind = redis.call('TYPE', key).ok
  if kind == 'string' or kind == 'ReJSON-RL' then
    add(key, 0, {'value', redis.call(kind == 'string' and 'GET' or 'JSON.GET', key) or ''})
  elseif kind == 'hash' then
    local cells = redis.call('HGETALL', key)
    if dumps or is_record(key, cells) then return add(key, 0, cells) end
    for i = 1, #cells, 2 do add(key, i, {'field', cells[i], 'value', cells[i + 1]}) end
  elseif kind == 'zset' and dumps then
    local entries = redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
    for i = 1, #entries, 2 do add(key, i, {'member', entries[i], 'score', entries[i + 1]}) end
  elseif kind == 'stream' then
    for i, entry in ipairs(redis.call('XRANGE', key, '-', '+')) do add(key, i, entry[2]) end
  elseif readers[kind] then
    local entries = redis.call(readers[kind][1], key, unpack(readers[kind], 2))
    for i, entry in ipairs(has(key .. table.concat(entries, ' ')) and entries or {}) do add(key, i, {'value', entry}) end
  end
end
local function digest(key)
  local size = tonumber(redis.pcall('MEMORY', 'USAGE', key)) or 0
  if size > 1024 * 1024 then return tostring(size) end
  budget = budget - size
  local is_string = redis.call('TYPE', key).ok == 'string'
  return redis.sha1hex(redis.call(is_string and 'GET' or 'DUMP', key) or '')
end
for _ = 1, 500 do
  local page = redis.call('SCAN', cursor, 'COUNT', 20)
  local keys = page[2]
  -- It fails in a cluster, and gives false for all that is not a string.
  local values = not dumps and #keys > 0 and #keys < 7000 and redis.pcall('MGET', unpack(keys)) or {}
  for i, key in ipairs(keys) do
    if values[i] then add(key, 0, {'value', values[i]})
    elseif is_compared(key) then read(key)
    else add(key, digest(key), {}) end
  end
  cursor = page[1]
  if cursor == '0' or budget <= 0 then break end
end
return cursor .. '\n' .. table.concat(lines, '\n'))lua";

enum RedisField : std::uint8_t { kRedisDatabase, kRedisKey, kRedisNumber, kFirstRedisCell };

/// Returns the line of Lua that sets the variables of kRedisScan.
std::string redis_scan_settings(const Scan& scan) {
  // The name of a place may be shortened or have escapes, so only its plain start is sure to be in its keys.
  constexpr std::size_t kStartBytesMax = 40;
  std::string starts;
  for (const std::string& pattern : scan.compared) {
    starts += '"';
    for (const char byte : pattern.substr(0, std::min(pattern.find_first_of("*\\"), kStartBytesMax)))
      starts += fmt::format("\\{:03}", static_cast<unsigned char>(byte) + 0);
    starts += "\",";
  }
  return fmt::format("local dumps, compared = {}, {{{}}}", scan.dumps, starts);
}

class RedisReader final : public Reader {
 public:
  explicit RedisReader(const ContainerShell& shell)
      : Reader(shell, {.name = "Redis or Valkey", .port = "6379", .has_schema = false, .kind = kSoftPlace}) {}

  Result<std::vector<Database>> find(const Container& container, Sighting& sighting) override {
    std::vector<Database> servers;
    for (const std::string& port : std::set(sighting.ports)) {
      const Result<std::string> info = shell_.probe(container, kRedisScript, {port, ""});
      if (port != traits().port && !info.ok() && !info.error().message.contains("NOAUTH")) continue;
      sighting.ports.erase(port);
      // A Sentinel has no keys.
      if (!info.ok() || !info->contains("_mode:sentinel")) servers.push_back({container, this, "", port});
    }
    return servers;
  }

  Result<std::vector<Table>> list_tables(const Database& server) override {
    const Result<std::string> memory = shell_.run(server.container, kRedisScript, {server.endpoint, ""});
    if (!memory.ok()) return memory.error();
    const std::size_t at = memory->find("used_memory:");
    if (at != std::string::npos &&
        integer_in(memory->substr(memory->find(':', at) + 1)) > static_cast<std::int64_t>(kDatabaseBytesMax))
      return Error{ErrorCode::kUnavailable, "it holds more than 1 GiB"};
    return std::vector<Table>();
  }

  Result<std::vector<Row>> scan(const Database& server, std::vector<Table>& tables,
                                const Scan& scan) override {
    const Result<std::string> output =
        shell_.run(server.container, kRedisScript, {server.endpoint, scan.prefix},
                   redis_scan_settings(scan).append(kRedisScan));
    if (!output.ok()) return output.error();
    std::vector<Row> rows;
    std::set<Fields> seen;  // SCAN may give a key twice.
    std::map<std::string, std::size_t> indexes;
    for (const Table& table : tables) indexes.emplace(table.name, indexes.size());
    for (const Fields& fields : parse_rows(*output)) {
      if (fields.size() < kFirstRedisCell ||
          !seen.emplace(fields.begin(), fields.begin() + kFirstRedisCell).second)
        continue;
      const std::string name = (fields[kRedisDatabase] == "0" ? "" : fields[kRedisDatabase] + "/") +
                               guesses::pattern_of(fields[kRedisKey]);
      const auto [index, is_new] = indexes.emplace(name, tables.size());
      if (is_new) tables.push_back({"", name});
      Row& row = rows.emplace_back(Row{index->second, {fields[kRedisKey]}, {}});
      // The number of an entry changes when others come and go.
      if (fields[kRedisNumber] == "0") row.id = fields[kRedisKey];
      // With its digest in the id, a key that changes is a new row. As a value, it would pass for an id.
      if (fields.size() == kFirstRedisCell) row.id = fields[kRedisKey] + '\0' + fields[kRedisNumber];
      if (fields.size() > kFirstRedisCell + 3 && fields[kFirstRedisCell + 2] == "score" && row.id.empty())
        row.id = fields[kRedisKey] + '\0' + fields[kFirstRedisCell + 1];
      if (scan.dumps) row.cells.push_back({"name", fields[kRedisKey], true});
      for (std::size_t i = kFirstRedisCell; i + 1 < fields.size(); i += 2) {
        row.texts.front() += " " + fields[i] + " " + fields[i + 1];
        row.cells.push_back({fields[i], fields[i + 1]});
      }
    }
    return rows;
  }
};

}  // namespace

std::unique_ptr<Reader> make_redis_reader(const ContainerShell& shell) {
  return std::make_unique<RedisReader>(shell);
}

}  // namespace ordeal::commands
