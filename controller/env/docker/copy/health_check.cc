#include "controller/env/docker/copy/health_check.h"

#include "controller/env/docker/container_runtime.h"
#include "controller/env/docker/containers.h"
#include "os/json.h"
#include "os/process.h"

#include <boost/json.hpp>

namespace ordeal::env::docker {

Async<std::string> run_health_check(Transport& transport, const Engine& engine, const std::string& container,
                                    const Service& service) {
  boost::json::object wanted;
  wanted["Cmd"] = boost::json::value_from(service.health_command());
  wanted["AttachStdout"] = wanted["AttachStderr"] = true;
  HttpRequest request{"POST", engine.url_of("/containers/" + container + "/exec"),
                      boost::json::serialize(wanted), "", engine.socket()};
  const auto made = co_await ask_engine(transport, request);
  if (!made.ok()) co_return made.error().message;
  const std::string url = engine.url_of("/exec/" + os::text_at(os::read_json(*made), "/Id"));
  request = {"POST", url + "/start", "{}", "", engine.socket(), service.health_timeout()};
  const auto said = co_await ask_engine(transport, request);
  if (!said.ok()) co_return "no answer within " + to_text(service.health_timeout());
  request = {"GET", url + "/json", "", "", engine.socket()};
  const auto ended = co_await ask_engine(transport, request);
  if (!ended.ok()) co_return ended.error().message;
  const boost::json::value end = os::read_json(*ended);
  if (os::part_at(end, "/ExitCode") == boost::json::value(0) && !os::flag_at(end, "/Running"))
    co_return std::string();
  std::string text = unframe(*said);
  text.erase(text.find_last_not_of(" \r\n") + 1);
  co_return text.empty() ? os::exit_code_text(static_cast<int>(os::number_at(end, "/ExitCode")))
                         : text.substr(text.rfind('\n') + 1);
}

}  // namespace ordeal::env::docker
