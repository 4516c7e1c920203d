#include "checkers/history/foreign/vocabulary.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/history/short_text.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

using Names = std::vector<std::string_view>;  // the surest first

const std::vector<std::pair<FieldKind, Names>>& table() {
  static const std::vector<std::pair<FieldKind, Names>> names = {
      {FieldKind::process,
       {"process",    "client",       "clientid", "proc",     "processid",  "procid",
        "worker",     "workerid",     "thread",   "threadid", "session",    "sessionid",
        "connection", "connectionid", "conn",     "connid",   "actor",      "goroutine",
        "caller",     "tid",          "pid",      "tester",   "clientname", "processname",
        "threadname", "workername",   "user",     "userid",   "username"}},
      {FieldKind::place,
       {"node", "nodeid", "nodename", "server", "serverid", "replica", "replicaid", "host",
        "hostname", "machine", "endpoint", "peer", "instance", "broker", "leader"}},
      {FieldKind::call_id,
       {"opid", "operationid", "callid", "requestid", "reqid", "invocationid", "correlationid",
        "commandid", "cmdid", "txid", "txnid", "transactionid", "uuid", "traceid", "spanid",
        "msgid", "messageid", "nonce"}},
      {FieldKind::operation,
       {"f", "op", "operation", "function", "func", "fn", "method", "methodname", "command", "cmd",
        "verb", "opname", "operationname", "optype", "operationtype", "api", "rpc", "opcode",
        "procedure"}},
      {FieldKind::label,
       {"type", "kind", "event", "eventtype", "action", "phase", "stage", "name", "state", "ph",
        "entry", "what", "step", "half", "edge"}},
      {FieldKind::outcome,
       {"outcome",      "status",     "ok",           "success",    "succeeded",      "successful",
        "succeed",      "issuccess",  "acked",        "ack",        "acknowledged",   "isacked",
        "committed",    "commit",     "applied",      "accepted",   "completed",      "done",
        "finished",     "statuscode", "httpstatus",   "httpcode",   "httpstatuscode", "code",
        "responsecode", "returncode", "resultcode",   "rc",         "verdict",        "disposition",
        "completion",   "opstatus",   "resultstatus", "resulttype", "responsestatus"}},
      {FieldKind::trouble,
       {"error",         "err",       "errors",   "exception", "failed",       "failure",
        "fail",          "timeout",   "timedout", "istimeout", "aborted",      "unknown",
        "indeterminate", "cancelled", "canceled", "crashed",   "errormessage", "errmsg",
        "errorcode",     "iserror",   "ambiguous"}},
      {FieldKind::presence, {"found", "exists", "present", "isfound", "hit"}},
      {FieldKind::value,
       {"value",     "val",      "v",      "arg",         "args",       "arg1",         "argument",
        "arguments", "param",    "params", "parameter",   "parameters", "input",        "in",
        "request",   "req",      "data",   "payload",     "body",       "element",      "elem",
        "item",      "newvalue", "newval", "written",     "writevalue", "valuewritten", "wrote",
        "content",   "contents", "txn",    "transaction", "tx",         "mops"}},
      {FieldKind::answer,
       {"output",        "result",        "response",    "returned",      "returnvalue",
        "returnedvalue", "retval",        "ret",         "return",        "answer",
        "reply",         "res",           "resp",        "out",           "readvalue",
        "valueread",     "readresult",    "observed",    "observedvalue", "got",
        "resultvalue",   "responsevalue", "outputvalue", "results",       "values",
        "valuereturned", "actual",        "oldvalue"}},
      {FieldKind::key,
       {"key",      "k",          "keys",   "register",  "reg",      "variable", "var",
        "object",   "obj",        "table",  "account",   "topic",    "path",     "queue",
        "row",      "collection", "bucket", "keyspace",  "document", "doc",      "entity",
        "resource", "znode",      "cell",   "database",  "db",       "schema",   "counter",
        "lock",     "mutex",      "pk",     "primarykey"}},
      {FieldKind::from,
       {"from", "old", "expected", "expect", "compare", "oldval", "expectedvalue", "prev",
        "previous", "prevvalue", "previousvalue", "currentvalue", "source", "src", "sender",
        "fromaccount"}},
      {FieldKind::to,
       {"to", "new", "desired", "swap", "arg2", "update", "replacement", "destination", "dest",
        "dst", "receiver", "toaccount"}},
      {FieldKind::amount,
       {"delta", "by", "amount", "increment", "decrement", "permits", "quantity", "qty", "step",
        "units", "count", "sum", "total"}},
      {FieldKind::moment,
       {"time", "timestamp", "ts", "t", "at", "when", "datetime", "date", "eventtime", "logtime",
        "clock", "epoch", "monotonic", "wallclock", "walltime"}},
      {FieldKind::start,
       {"start",    "begin",      "starttime",      "begintime",   "startedat",      "started",
        "starts",   "startts",    "tstart",         "startat",     "starttimestamp", "beganat",
        "began",    "invoketime", "invocationtime", "invokedat",   "invoked",        "invokets",
        "calltime", "calledat",   "callts",         "requesttime", "requestedat",    "sendtime",
        "sentat",   "sent",       "submittedat",    "submitted",   "issuedat",       "issued",
        "opened",   "call",       "invoke",         "invocation",  "issue",          "send"}},
      {FieldKind::end,
       {"end",        "finish",     "endtime",     "finishtime",   "endedat",        "ended",
        "endts",      "tend",       "endat",       "endtimestamp", "stop",           "stoptime",
        "stopped",    "finishedat", "finishts",    "completetime", "completiontime", "completedat",
        "completets", "returntime", "returnedat",  "returnts",     "respondedat",    "responseat",
        "responsets", "receivedat", "receivetime", "received",     "ackedat",        "replytime",
        "repliedat",  "doneat",     "closed",      "complete",     "responded"}},
      {FieldKind::duration,
       {"latency", "duration", "elapsed", "took", "dur", "rtt", "elapsedtime", "roundtrip",
        "timetaken", "responsetime", "runtime"}},
      {FieldKind::index, {"index"}},
      {FieldKind::note,
       {"message",
        "msg",
        "comment",
        "comments",
        "note",
        "notes",
        "description",
        "logger",
        "level",
        "loglevel",
        "pod",
        "podname",
        "container",
        "containerid",
        "version",
        "hostid",
        "ip",
        "port",
        "region",
        "zone",
        "az",
        "dc",
        "datacenter",
        "rack",
        "attempt",
        "attempts",
        "retry",
        "retries",
        "retrycount",
        "parentid",
        "parentspanid",
        "tags",
        "labels",
        "debug",
        "info",
        "details",
        "detail",
        "stack",
        "stacktrace",
        "backtrace",
        "size",
        "bytes",
        "length",
        "idx",
        "i",
        "n",
        "seq",
        "seqno",
        "sequence",
        "lineno",
        "opindex",
        "line",
        "url",
        "uri",
        "trace",
        "span",
        "final",
        "final?",
        "term",
        "revision",
        "rev",
        "hash",
        "checksum",
        "reason",
        "useragent",
        "thinktime",
        "offset",
        "clockoffset",
        "clockoffsets",
        "thread_state",
        "link",
        "print",
        "text",
        "caption",
        "color",
        "gid",
        "cpu"}},
  };
  return names;
}

std::unordered_map<std::string_view, FieldMeaning> all_names() {
  std::unordered_map<std::string_view, FieldMeaning> all;
  for (const auto& [kind, names] : table()) {
    std::uint8_t rank = 0;
    for (const std::string_view name : names) all.emplace(name, FieldMeaning{kind, rank++});
  }
  return all;
}

FieldMeaning known_as(std::string_view name) {
  static const std::unordered_map<std::string_view, FieldMeaning> all = all_names();
  const auto known = all.find(name);
  return known == all.end() ? FieldMeaning() : known->second;
}

bool is_about_time(FieldKind kind) {
  return kind == FieldKind::moment || kind == FieldKind::start || kind == FieldKind::end ||
         kind == FieldKind::duration;
}

FieldMeaning as_time(std::string_view name);

// timestamp_start, end_ts, time_returned: a word for time on either side of what it is the time of.
FieldMeaning beside_time(std::string_view name) {
  for (const std::string_view word : {"timestamp", "time", "ts", "t"}) {
    const std::size_t length = word.size();
    if (name.size() <= length) continue;
    const std::string_view rest = name.starts_with(word) ? name.substr(length)
                                  : name.ends_with(word) ? name.substr(0, name.size() - length)
                                                         : std::string_view();
    const FieldMeaning meaning = rest.empty() ? FieldMeaning() : as_time(rest);
    if (meaning.kind == FieldKind::start || meaning.kind == FieldKind::end) return meaning;
  }
  return {};
}

// Names that are also those of answers: return_us is a time, and return may be either.
FieldMeaning as_time(std::string_view name) {
  constexpr std::array<std::string_view, 9> ends = {"return", "response", "reply",    "ret", "resp",
                                                    "res",    "result",   "returned", "done"};
  constexpr std::array<std::string_view, 3> starts = {"request", "req", "in"};
  if (std::find(ends.begin(), ends.end(), name) != ends.end()) return {FieldKind::end, 60};
  if (std::find(starts.begin(), starts.end(), name) != starts.end()) return {FieldKind::start, 60};
  return known_as(name);
}

struct UnitName {
  std::string_view text;
  TimeUnit unit;
};

constexpr std::array<UnitName, 25> unit_names = {{
    {"nanoseconds", TimeUnit::nanoseconds},
    {"nanosecond", TimeUnit::nanoseconds},
    {"nanos", TimeUnit::nanoseconds},
    {"nano", TimeUnit::nanoseconds},
    {"nsec", TimeUnit::nanoseconds},
    {"ns", TimeUnit::nanoseconds},
    {"microseconds", TimeUnit::microseconds},
    {"microsecond", TimeUnit::microseconds},
    {"micros", TimeUnit::microseconds},
    {"micro", TimeUnit::microseconds},
    {"usec", TimeUnit::microseconds},
    {"us", TimeUnit::microseconds},
    {"µs", TimeUnit::microseconds},
    {"milliseconds", TimeUnit::milliseconds},
    {"millisecond", TimeUnit::milliseconds},
    {"millis", TimeUnit::milliseconds},
    {"milli", TimeUnit::milliseconds},
    {"msec", TimeUnit::milliseconds},
    {"ms", TimeUnit::milliseconds},
    {"seconds", TimeUnit::seconds},
    {"second", TimeUnit::seconds},
    {"secs", TimeUnit::seconds},
    {"sec", TimeUnit::seconds},
    {"s", TimeUnit::seconds},
    {"minutes", TimeUnit::minutes},
}};

// "startunix" and "time_epoch" count from 1970, which changes nothing here.
std::string_view without_epoch(std::string_view name) {
  for (const std::string_view end : {"unix", "epoch", "utc", "in"}) {
    if (name.size() > end.size() && name.ends_with(end)) {
      return name.substr(0, name.size() - end.size());
    }
  }
  return name;
}

// A letter alone is a unit only where it stands apart: start_s, and not "starts".
bool stands_apart(std::string_view field, std::string_view unit) {
  if (unit.size() > 1) return true;
  return field.size() > 2 && (field[field.size() - 2] == '_' || field[field.size() - 2] == '-');
}

using Words = std::initializer_list<std::string_view>;

// ":Timed out" is "timedout".
std::string plain_word(std::string_view word) {
  if (word.starts_with(':')) word.remove_prefix(1);
  std::string plain = loosely_spelled(word);
  std::erase_if(plain, [](char c) { return c == ' ' || c == '.' || c == '!' || c == '\''; });
  return plain;
}

std::unordered_map<std::string_view, Ending> all_endings() {
  std::unordered_map<std::string_view, Ending> all;
  const auto add = [&](Ending ending, Words words) {
    for (const std::string_view word : words) all.emplace(word, ending);
  };
  add(Ending::done,
      {"ok",       "okay",      "success",  "successful", "succeeded", "succeed",  "done",
       "complete", "completed", "commit",   "committed",  "ack",       "acked",    "acknowledged",
       "applied",  "stored",    "updated",  "created",    "inserted",  "deleted",  "written",
       "true",     "yes",       "y",        "pass",       "passed",    "finished", "value",
       "found",    "granted",   "returned", "good",       "normal",    "okstatus"});
  add(Ending::absent,
      {"notfound", "keynotfound", "nosuchkey", "missing", "absent", "nil", "null", "none", "empty",
       "miss", "keydoesnotexist", "doesnotexist", "nokey", "errnokey"});
  add(Ending::refused,
      {"fail",       "failed",       "failure",  "false",    "no",         "n",
       "abort",      "aborted",      "reject",   "rejected", "refused",    "denied",
       "conflict",   "rollback",     "mismatch", "nack",     "rolledback", "preconditionfailed",
       "notapplied", "unsuccessful", "notok",    "nok"});
  add(Ending::unsure, {"info",       "unknown",      "error",
                       "err",        "exception",    "timeout",
                       "timedout",   "crash",        "crashed",
                       "cancel",     "cancelled",    "canceled",
                       "lost",       "unavailable",  "pending",
                       "maybe",      "ambiguous",    "indeterminate",
                       "incomplete", "interrupted",  "noresponse",
                       "noreply",    "disconnected", "killed",
                       "inprogress", "running",      "deadlineexceeded",
                       "uncertain",  "undetermined", "hang",
                       "hung",       "open",         "noanswer",
                       "errored",    "undecided",    "dropped"});
  return all;
}

// By the classes of HTTP. 202 promises that somebody will see to it, and 3xx that another might.
Ending ending_of_code(std::int64_t code) {
  if (code == 0) return Ending::done;
  if (code == 404 || code == 410) return Ending::absent;
  if (code >= 200 && code < 300 && code != 202) return Ending::done;
  const bool may_have_begun = code == 408 || code == 499;
  return code >= 400 && code < 500 && !may_have_begun ? Ending::refused : Ending::unsure;
}

// Fields that say yes or no; the other ones hold a word or a code.
bool is_yes_or_no(std::string_view field) {
  constexpr std::array<std::string_view, 17> names = {
      "ok",    "success", "succeeded",    "successful", "succeed",   "issuccess",
      "acked", "ack",     "acknowledged", "isacked",    "committed", "commit",
      "done",  "applied", "accepted",     "completed",  "finished"};
  return std::find(names.begin(), names.end(), field) != names.end();
}

// The code in "200 OK" and "HTTP 503": the one number of the text.
std::optional<std::int64_t> status_code_in(const std::string& text) {
  const std::size_t begin = text.find_first_of("0123456789");
  if (begin == text.npos) return std::nullopt;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", begin), text.size());
  const bool stands_alone = (begin == 0 || text[begin - 1] == ' ') &&
                            (end == text.size() || text[end] == ' ') &&
                            text.find_first_of("0123456789", end) == text.npos;
  if (!stands_alone) return std::nullopt;
  return whole<std::int64_t>(std::string_view(text).substr(begin, end - begin));
}

Ending ending_of_text(const std::string& text) {
  if (plain_word(text).empty()) return Ending::unsaid;
  const auto code = status_code_in(text);
  return code ? ending_of_code(*code) : ending_named(text);
}

Ending ending_of_outcome(const std::string& field, const Value& value) {
  if (value.is_integer()) {
    if (!is_yes_or_no(field)) return ending_of_code(value.as_integer());
    return value == Value(1) ? Ending::done : value == Value(0) ? Ending::unsure : Ending::unsaid;
  }
  if (value.kind() == Value::Kind::boolean) {
    return value.as_boolean() ? Ending::done : Ending::unsure;
  }
  if (!value.is_string()) return Ending::unsaid;
  // Whether "false" was certain of it, a record does not say.
  const Ending said = ending_of_text(value.as_string());
  return said == Ending::refused && is_yes_or_no(field) ? Ending::unsure : said;
}

// "none" and an empty list are no trouble. A time limit is a number, and says nothing either.
Ending ending_of_trouble(const std::string& field, const Value& value) {
  switch (value.kind()) {
    case Value::Kind::boolean:
      return value.as_boolean() ? Ending::unsure : Ending::unsaid;
    case Value::Kind::string: {
      const std::string word = plain_word(value.as_string());
      const Ending named = word.empty() ? Ending::unsaid : ending_named(word);
      const bool is_none = word.empty() || word == "none" || word == "nil" || word == "null" ||
                           word == "false" || word == "no" || word == "0" || word == "noerror" ||
                           named == Ending::done;
      if (is_none) return Ending::unsaid;
      return named == Ending::absent ? Ending::absent : Ending::unsure;
    }
    case Value::Kind::integer:
    case Value::Kind::real:
      return field.starts_with("err") && value != Value(0) ? Ending::unsure : Ending::unsaid;
    case Value::Kind::list:
      return value.as_list().empty() ? Ending::unsaid : Ending::unsure;
    case Value::Kind::map:
      return value.as_map().empty() ? Ending::unsaid : Ending::unsure;
    default:
      return Ending::unsaid;
  }
}

Refusal refusal_of(Ending ending) {
  return ending == Ending::refused  ? Refusal::said
         : ending == Ending::unsure ? Refusal::denied
                                    : Refusal::unsaid;
}

}  // namespace

FieldMeaning meaning_of(std::string_view field) {
  // :jepsen/process is a process.
  if (const std::size_t slash = field.rfind('/'); slash != field.npos) {
    field.remove_prefix(slash + 1);
  }
  const std::string name = loosely_spelled(field);
  FieldMeaning meaning = known_as(name);
  if (meaning.kind != FieldKind::unheard) return meaning;
  for (const auto& [text, unit] : unit_names) {
    if (!name.ends_with(text) || !stands_apart(field, text)) continue;
    const std::string_view rest = std::string_view(name).substr(0, name.size() - text.size());
    meaning = rest.empty() ? FieldMeaning{FieldKind::moment, 60} : as_time(rest);
    if (!is_about_time(meaning.kind)) meaning = as_time(without_epoch(rest));
    if (!is_about_time(meaning.kind)) meaning = beside_time(rest);
    if (!is_about_time(meaning.kind)) continue;
    meaning.unit = unit;
    return meaning;
  }
  if (const auto plain = without_epoch(name); is_about_time(known_as(plain).kind)) {
    return known_as(plain);
  }
  if (meaning = beside_time(name); is_about_time(meaning.kind)) return meaning;
  // account_id and table_name say which account and table.
  for (const std::string_view end : {"id", "name", "key", "number", "no"}) {
    if (!name.ends_with(end)) continue;
    meaning = known_as(std::string_view(name).substr(0, name.size() - end.size()));
    if (meaning.kind == FieldKind::key) return meaning;
  }
  return {};
}

Half half_named(std::string_view word) {
  constexpr std::array<std::string_view, 21> first = {
      "invoke", "invocation", "invoked",   "call",      "called", "start", "started",
      "begin",  "began",      "request",   "requested", "req",    "send",  "sent",
      "issue",  "issued",     "submitted", "submit",    "b",      "enter", "calling"};
  constexpr std::array<std::string_view, 23> second = {
      "return",   "returned",  "response",   "respond", "responded", "resp",
      "reply",    "replied",   "end",        "ended",   "finish",    "finished",
      "complete", "completed", "completion", "receive", "received",  "recv",
      "result",   "e",         "exit",       "answer",  "answered"};
  if (word == "invoke") return Half::invocation;
  if (word == "ok" || word == "info" || word == "fail") return Half::unsaid;
  const std::string plain = plain_word(word);
  if (std::find(first.begin(), first.end(), plain) != first.end()) return Half::invocation;
  if (std::find(second.begin(), second.end(), plain) != second.end()) return Half::completion;
  return Half::unsaid;
}

Ending ending_named(std::string_view word) {
  if (word == "ok") return Ending::done;
  if (word == "invoke") return Ending::odd;
  static const std::unordered_map<std::string_view, Ending> all = all_endings();
  const std::string plain = plain_word(word);
  if (const auto known = all.find(plain); known != all.end()) return known->second;
  for (const std::string_view part :
       {"timeout", "timedout", "error", "exception", "unavailable", "connection"}) {
    if (plain.find(part) != plain.npos) return Ending::unsure;
  }
  return Ending::odd;
}

Ending ending_in(const std::string& field, FieldKind kind, const Value& value) {
  const std::string name = loosely_spelled(field);
  if (kind == FieldKind::trouble) return ending_of_trouble(name, value);
  if (kind == FieldKind::presence) return value == Value(false) ? Ending::absent : Ending::unsaid;
  return ending_of_outcome(name, value);
}

Refusal refusal_in(const std::string& field, FieldKind kind, const Value& value) {
  if (ending_in(field, kind, value) == Ending::unsaid) return Refusal::unsaid;  // "error": "no"
  const std::string name = loosely_spelled(field);
  const auto is_any_of = [&](Words names) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  const bool is_trouble = kind == FieldKind::trouble;
  if (value.kind() == Value::Kind::boolean) {
    if (!is_trouble) {
      // A program that calls a timeout "not ok" does not call it "not committed".
      const bool is_clear = is_any_of({"committed", "commit", "applied", "accepted"});
      return is_clear && !value.as_boolean() ? Refusal::said : Refusal::unsaid;
    }
    if (!value.as_boolean() || is_any_of({"error", "err", "iserror"})) return Refusal::unsaid;
    return is_any_of({"failed", "failure", "fail", "aborted"}) ? Refusal::said : Refusal::denied;
  }
  if (value.is_integer()) {
    const bool is_code = !is_trouble && !is_yes_or_no(name);
    return is_code ? refusal_of(ending_of_code(value.as_integer())) : Refusal::unsaid;
  }
  if (!value.is_string() || (!is_trouble && is_yes_or_no(name))) return Refusal::unsaid;
  const std::string plain = plain_word(value.as_string());
  // These say that there was an error, and not which.
  if (plain == "error" || plain == "err" || plain == "exception") return Refusal::unsaid;
  return refusal_of(is_trouble ? ending_named(value.as_string())
                               : ending_of_text(value.as_string()));
}

}  // namespace faultrig
