// Reads MongoDB by its own shell. mongosh needs a second or two to start, so one stays open for all counts.
// The server picks out the documents in one pass, by a $jsonSchema that only those without a mark fulfil.
// That needs no list of fields, and is many times faster than JavaScript or an expression.

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/reader.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::commands {
namespace {

/// Takes the port and the program. The older shell `mongo` cannot read variables.
constexpr std::string_view kMongoScript = R"sh(
client=$(command -v mongosh || command -v mongo) || { echo '@@error its container has no mongosh'; exit 127; }
export DO_NOT_TRACK=1 NO_COLOR=1 ORDEAL_LOGIN="$1
$(first MONGO_INITDB_ROOT_USERNAME MONGODB_INITDB_ROOT_USERNAME MONGODB_ROOT_USER || echo root)
$(first MONGO_INITDB_ROOT_PASSWORD MONGODB_INITDB_ROOT_PASSWORD MONGODB_ROOT_PASSWORD)"
case $client in *sh) exec "$client" --nodb --quiet --norc --eval "$2; listen()" ;; esac
exec "$client" --nodb --quiet --norc --eval "$2" --shell 3<< END
$ORDEAL_LOGIN
END
)sh";

/// `serve` prints a line `@@item JSON` for each collection or document, and then `@@done` or `@@error WHY`.
/// A document that is nested more deeply than the schema counts as one with a mark. A pattern costs far
/// more than the other tests, so those come first. A TTL index removes only the documents that have a date in
/// its field, and fit its filter. If such a document has a mark, `scan` ends with the item `expires`. It also
/// does so for a dump that has such documents and no marks.
constexpr std::string_view kMongoProgram = R"js(
var isNew = typeof process === 'object', server, expiries = {};
var [port, user, password] = (isNew ? process.env.ORDEAL_LOGIN : cat('/dev/fd/3')).split('\n');
function item(value) { print('@@item ' + (isNew ? EJSON : JSON).stringify(value)); }
function ask(database, command) {
  var answer = server.getDB(database).runCommand(command);
  if (!answer.ok) throw new Error(answer.errmsg);
  return answer;
}
function open() {
  server = new Mongo('mongodb://127.0.0.1:' + port +
    (isNew ? '/?directConnection=true&serverSelectionTimeoutMS=3000' : ''));
  server.setReadPref('primaryPreferred');
  try { ask('admin', {listDatabases: 1, nameOnly: true}); } catch (error) {
    if (!password) throw error;
    server.getDB('admin').auth(user, password);
  }
}
function findExpiries(database, name) {
  return expiries[database + '.' + name] = server.getDB(database).getCollection(name).getIndexes()
    .filter(index => index.expireAfterSeconds !== undefined)
    .map(index => ({$and: [{[Object.keys(index.key)[0]]: {$type: 'date'}}, index.partialFilterExpression || {}]}));
}
function list() {
  var isRouter = ask('admin', {isMaster: 1}).msg === 'isdbgrid';
  for (var database of ask('admin', {listDatabases: 1, nameOnly: true}).databases) {
    if (['admin', 'config', 'local'].indexOf(database.name) >= 0) continue;
    for (var info of server.getDB(database.name).getCollectionInfos()) {
      if (info.type === 'view' || info.name.indexOf('system.') === 0) continue;
      var expires = !!info.options.capped || info.options.expireAfterSeconds !== undefined;
      findExpiries(database.name, info.name);
      var size = ask(database.name, {collStats: info.name});
      item({database: database.name, name: info.name, expires: expires, bytes: String(Number(size.size)),
        rows: String(isRouter || info.type !== 'collection' ? 0 : Number(size.count))});
    }
  }
}
function unmarked(prefix, depth) {
  var kinds = [{bsonType: ['int', 'long', 'double', 'date', 'objectId', 'bool', 'null']},
    {bsonType: 'string', maxLength: prefix.length + 6}, {bsonType: 'string', not: {pattern: '(?i)' + prefix}}];
  var inner = depth > 0 && unmarked(prefix, depth - 1);
  if (inner) kinds.push({bsonType: ['object', 'array'], items: inner, additionalProperties: inner,
    patternProperties: {[prefix]: {not: {}}}});
  return {anyOf: kinds.concat({not: {bsonType: ['string', 'object', 'array']}})};
}
function scan(request) {
  var collection = server.getDB(request.database).getCollection(request.name);
  var limit = request.dump || request.newest, options = request.newest ? {hint: {$natural: -1}} : {};
  function find(stages) { return collection.aggregate((limit ? [{$limit: limit}] : []).concat(stages), options).toArray(); }
  function has(stages) { return find(stages.concat({$limit: 1})).length > 0; }
  var marked = {$match: {$nor: [{$jsonSchema: {additionalProperties: unmarked(request.prefix, 6)}}]}};
  var documents = find(request.dump ? [] : [marked]);
  for (var found of documents) item(found);
  if (documents.length === 0) return;
  var kinds = expiries[request.database + '.' + request.name] || findExpiries(request.database, request.name);
  var dated = {$match: {$or: kinds}};
  if (kinds.length > 0 && (has([dated, marked]) || (request.dump && has([dated]) && !has([marked]))))
    print('@@item expires');
}
function serve(request) {
  try {
    if (!server) open();
    if (request.prefix) scan(request); else list();
    print('@@done');
  } catch (error) { print('@@error ' + String(error.message).split('\n')[0]); }
}
// The prompt of mongosh would take a tenth of a second for each line.
function listen() {
  var lines = require('readline').createInterface({input: process.stdin}), last = Promise.resolve();
  lines.on('line', line => { last = last.then(() => serve(JSON.parse(line.slice('serve('.length, -1)))); });
  return new Promise(end => lines.on('close', () => end(last)));
})js";

/// If its oldest mark is not among this many of its newest documents, writes may change old ones.
constexpr std::int64_t kNewerDocumentsMax = 4000;

std::string id_of(const std::string& document) {
  const Result<Value> json = parse_json(document);
  return json.ok() ? print_json(json->member("_id")) : document;
}

class MongoReader final : public Reader {
 public:
  explicit MongoReader(const ContainerShell& shell)
      : Reader(shell, {.name = "MongoDB", .port = "27017", .has_schema = false, .kind = kLenientPlace}) {}

  Result<std::vector<Database>> find(const Container& container, Sighting& sighting) override {
    // The ports of its other roles are tried in any case, so that a refusal there is told.
    for (const std::string& port : sighting.ports) {
      const Database server{container, this, "", port};
      if (!port.starts_with("2701") && !ask(server, Value::Map()).ok()) continue;
      sighting.ports.erase(server.endpoint);
      return std::vector{server};
    }
    return std::vector<Database>();
  }

  Result<std::vector<Table>> list_tables(const Database& server) override {
    const Result<std::vector<std::string>> items = ask(server, Value::Map());
    if (!items.ok()) return items.error();
    std::vector<Table> tables;
    for (const std::string& item : *items) {
      const Result<Value> info = parse_json(item);
      if (!info.ok()) return info.error();
      const auto number = [&](const char* name) {
        return static_cast<std::uint64_t>(integer_in(detail_text(*info, name)).value_or(0));
      };
      tables.push_back({.schema = detail_text(*info, "database"),
                        .name = detail_text(*info, "name"),
                        .bytes = number("bytes"),
                        .rows = number("rows"),
                        .expires = info->member("expires") == Value(true)});
    }
    return tables;
  }

  Result<std::vector<Row>> scan(const Database& server, std::vector<Table>& tables,
                                const Scan& scan) override {
    std::vector<Row> rows;
    for (const std::size_t index : scan.due) {
      const Result<std::vector<std::string>> documents = marked_documents(server, tables[index], scan);
      if (!documents.ok()) return documents.error();
      for (const std::string& document : *documents)
        rows.push_back({index, {document}, {{"", document}}, scan.dumps ? id_of(document) : ""});
    }
    return rows;
  }

 private:
  Result<std::vector<std::string>> marked_documents(const Database& server, Table& table, const Scan& scan) {
    const auto some = [&](const char* which, std::int64_t count) {
      Result<std::vector<std::string>> items =
          ask(server,
              {{"database", table.schema}, {"name", table.name}, {"prefix", scan.prefix}, {which, count}});
      if (items.ok() && std::erase(*items, "expires") > 0) table.expires = true;
      return items;
    };
    if (scan.dumps) return some("dump", std::int64_t{kDumpRowsMax + 1});
    const auto newest = [&](std::int64_t count) { return some("newest", count); };
    TableFindings& found = table.found;
    const auto reach_anchor = [&](const Result<std::vector<std::string>>& documents) {
      return documents.ok() && !documents->empty() && id_of(documents->back()) == found.anchor;
    };
    for (; found.floor && !scan.all_rows && *found.floor < static_cast<std::int64_t>(table.rows);
         *found.floor *= 4) {
      if (auto documents = newest(*found.floor); !documents.ok() || reach_anchor(documents)) return documents;
    }
    Result<std::vector<std::string>> all = newest(0);
    if (!all.ok() || all->empty() || table.bytes < kLargeTableBytes || table.rows == 0) return all;
    if (std::exchange(found.anchor, id_of(all->front())) == found.anchor) return all;
    found.floor = reach_anchor(newest(kNewerDocumentsMax)) ? std::optional(kNewerDocumentsMax) : std::nullopt;
    return all;
  }

  /// A shell that was open before may have lost its server or its container, so it gets a successor.
  Result<std::vector<std::string>> ask(const Database& server, const Value::Map& request) {
    std::unique_ptr<env::LineProgram>& session = sessions_[{server.container.exec, server.endpoint}];
    for (bool is_new = false;;) {
      if (!session) {
        auto started =
            shell_.start(server.container, kMongoScript, {server.endpoint, std::string(kMongoProgram)});
        if (!started.ok()) return started.error();
        session = *std::move(started);
        is_new = true;
      }
      Result<std::vector<std::string>> items = converse(*session, request);
      if (!items.ok()) session.reset();
      if (items.ok() || is_new || shell_.is_late()) return items;
    }
  }

  Result<std::vector<std::string>> converse(env::LineProgram& session, const Value::Map& request) const {
    const auto is_late = [&] { return shell_.is_late(); };
    // Ignored: a shell that has ended has said why.
    static_cast<void>(session.send(fmt::format("serve({})", print_json(request)), is_late).ok());
    for (std::vector<std::string> items;;) {
      const Result<std::string> line = session.receive(is_late);
      if (!line.ok())
        return Error{ErrorCode::kUnavailable,
                     is_late() ? "its shell did not answer in time"
                               : "its shell ended: " + terminal_text(session.last_error_line())};
      // A prompt may stand before it.
      const std::string_view said = std::string_view(*line).substr(std::min(line->find("@@"), line->size()));
      if (said.starts_with("@@done")) return items;
      const std::string_view rest = said.substr(std::min(said.find(' '), said.size() - 1) + 1);
      if (said.starts_with("@@error")) return Error{ErrorCode::kUnavailable, terminal_text(rest, 400)};
      if (said.starts_with("@@item")) items.emplace_back(rest);
    }
  }

  std::map<std::pair<std::vector<std::string>, std::string>, std::unique_ptr<env::LineProgram>> sessions_;
};

}  // namespace

std::unique_ptr<Reader> make_mongo_reader(const ContainerShell& shell) {
  return std::make_unique<MongoReader>(shell);
}

}  // namespace ordeal::commands
