#include "node/supervisor/task.h"

#include "node/supervisor/orders.h"

// The whole library here, so that the program stays static and runs where nothing is installed.
#include <signal.h>

#include <array>
#include <boost/json/src.hpp>
#include <charconv>
#include <string_view>

namespace ordeal::supervisor {
namespace {

namespace json = boost::json;

std::string text_of(const json::object& object, std::string_view name, std::string otherwise = {}) {
  const json::value* value = object.if_contains(name);
  return value == nullptr ? std::move(otherwise) : std::string(value->as_string());
}

std::vector<std::string> texts_of(const json::value& list) {
  std::vector<std::string> texts;
  for (const json::value& item : list.as_array()) texts.emplace_back(item.as_string());
  return texts;
}

template <class Read>
void each(const json::object& object, std::string_view name, Read read) {
  const json::value* list = object.if_contains(name);
  if (list == nullptr) return;
  for (const json::value& item : list->as_array()) read(item);
}

Task task_of(const json::object& object) {
  Task task;
  task.user = text_of(object, "user");
  task.folder = text_of(object, "folder");
  task.started_note = text_of(object, "started_note");
  task.steps_log = text_of(object, "steps_log");
  task.stop = text_of(object, "stop", "TERM");
  if (const json::value* limit = object.if_contains("step_seconds"))
    task.step_seconds = static_cast<int>(limit->as_int64());
  if (const json::value* limit = object.if_contains("stop_seconds"))
    task.stop_seconds = static_cast<int>(limit->as_int64());
  each(object, "environment",
       [&](const json::value& item) { task.environment.emplace_back(item.as_string()); });
  each(object, "files", [&](const json::value& item) {
    const std::vector<std::string> parts = texts_of(item);  // path, text, and perhaps the mode in octal
    task.files.push_back({parts.at(0), parts.at(1)});
    if (parts.size() > 2)
      task.files.back().mode = static_cast<std::uint32_t>(std::stoul(parts[2], nullptr, 8));
  });
  each(object, "before_first_start",
       [&](const json::value& item) { task.before_first_start.push_back({texts_of(item)}); });
  each(object, "after_first_start",
       [&](const json::value& item) { task.after_first_start.push_back({texts_of(item)}); });
  task.is_spare = object.contains("spare");
  each(object, "processes", [&](const json::value& item) {
    const json::object& process = item.as_object();
    task.processes.push_back(
        {text_of(process, "name"), texts_of(process.at("command")), text_of(process, "log")});
    each(process, "restart", [&](const json::value& code) {
      task.processes.back().restart.push_back(static_cast<int>(code.as_int64()));
    });
  });
  return task;
}

}  // namespace

ReadTask read_task(const std::string& text) {
  try {
    ReadTask read{task_of(json::parse(text).as_object()), {}};
    if (read.task.processes.empty() && !read.task.is_spare) read.problem = "the task lists no process";
    if (signal_number(read.task.stop) == 0) read.problem = "unknown signal " + read.task.stop;
    return read;
  } catch (const std::exception& error) {
    return {{}, error.what()};
  }
}

std::string read_orders(const std::string& text, Orders& orders) {
  try {
    const json::object object = json::parse(text).as_object();
    orders.command = texts_of(object.at("command"));
    orders.environment = texts_of(object.at("environment"));
    orders.folders = texts_of(object.at("folders"));
    orders.wait_for = text_of(object, "wait_for");
    each(object, "copies", [&](const json::value& item) {
      orders.copies.emplace_back(text_of(item.as_object(), "from"), text_of(item.as_object(), "to"));
    });
    return orders.command.empty() ? "a process has no command" : "";
  } catch (const std::exception& error) {
    return error.what();
  }
}

std::string entrypoint_line(const std::vector<std::string>& command, int stop) {
  return json::serialize(json::object{{"command", json::value_from(command)}, {"stop", stop}});
}

int signal_number(const std::string& name) {
  struct Named {
    std::string_view name;
    int signal;
  };
  constexpr std::array kSignals = {Named{"TERM", SIGTERM}, Named{"INT", SIGINT},   Named{"QUIT", SIGQUIT},
                                   Named{"HUP", SIGHUP},   Named{"USR1", SIGUSR1}, Named{"USR2", SIGUSR2},
                                   Named{"KILL", SIGKILL}};
  for (const Named& signal : kSignals) {
    if (signal.name == name) return signal.signal;
  }
  int number = 0;
  std::from_chars(name.data(), name.data() + name.size(), number);
  return number > 0 && number < NSIG ? number : 0;
}

}  // namespace ordeal::supervisor
