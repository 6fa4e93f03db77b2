#include "controller/env/k8s/api/log_stream.h"

#include "os/clocks.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::k8s {

std::vector<std::string> LogStream::take(const Pod& pod, const std::string& name) {
  std::vector<std::string> lines;
  if (request_) {
    const auto result = request_->poll();
    for (const std::string& line : request_->take_lines()) {
      // The kubelet's times are of one width, so they compare as text. Its own complaints have none.
      const std::string time = line.substr(0, line.find(' '));
      if (time.find('T') != std::string_view("2000-01-01").size() || time <= resumed_) continue;
      newest_ = std::max(newest_, time);
      lines.push_back(line.substr(std::min(time.size() + 1, line.size())));
    }
    if (result) {
      complete_ = result->ok() && last_request_;
      request_.reset();
      next_try_ = os::monotonic_now() + milliseconds(500);
    }
  }
  const std::string& id = pod.container(name).id;
  if (id.empty()) return lines;
  if (id != id_) {
    if (!id_.empty()) from_now_ = false;
    id_ = id;
    newest_.clear();
    complete_ = false;
    open(pod, name);
  } else if (!request_ && !complete_ && os::monotonic_now() >= next_try_) {
    open(pod, name);
  }
  return lines;
}

void LogStream::open(const Pod& pod, const std::string& name) {
  resumed_ = newest_;
  last_request_ = !pod.container(name).running;
  std::string path =
      api_.path(fmt::format("pods/{}/log?container={}&follow=true&timestamps=true", pod.name, name));
  if (!resumed_.empty()) {
    path += "&sinceTime=" + os::percent_encode(resumed_);
  } else if (from_now_) {
    path += "&tailLines=0";
  }
  request_.emplace(api_, Question{"GET", path, "", true});
}

}  // namespace ordeal::env::k8s
