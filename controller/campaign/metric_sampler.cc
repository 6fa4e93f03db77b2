#include "controller/campaign/metric_sampler.h"

#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/plan/limit_rules.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace ordeal::campaign {

Result<std::unique_ptr<MetricSampler>> MetricSampler::make(const LimitsPlan& limits, Observer& observer) {
  if (limits.metrics.empty()) return std::unique_ptr<MetricSampler>();
  Result<Prometheus> server = Prometheus::make(limits);
  if (!server.ok()) return server.error();
  std::vector<env::HttpRequest> requests;
  requests.reserve(limits.metrics.size());
  for (const MetricLimit& limit : limits.metrics) requests.push_back(server->request(limit));
  const std::vector<env::HttpAnswer> answers = env::fetch_now(std::move(requests));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const std::string problem = server->read(limits.metrics[i], answers[i]).problem;
    const std::string query =
        fmt::format("the query '{}' of expect.metrics", terminal_text(limits.metrics[i].query));
    if (Prometheus::is_refusal(answers[i])) return invalid_argument(fmt::format("{}: {}", query, problem));
    if (!problem.empty())
      observer.note(NoteKind::kSetup,
                    fmt::format("note: the run will be vacuous unless {} gets data: {}", query, problem));
  }
  os::Fd log(::memfd_create("ordeal-samples", MFD_CLOEXEC));
  if (!log.open()) return os::path_error("create", "the memory for the samples", errno);
  return std::make_unique<MetricSampler>(limits, *std::move(server), std::move(log));
}

MetricSampler::MetricSampler(LimitsPlan limits, Prometheus server, os::Fd log)
    : limits_(std::move(limits)),
      server_(std::move(server)),
      log_(std::move(log)),
      due_(limits_.metrics.size(), MonotonicTime()) {}

void MetricSampler::run_due(MonotonicTime until) {
  env::Transport& transport = transport_ ? *transport_ : transport_.emplace();
  const MonotonicTime now = os::monotonic_now();
  for (std::size_t i = 0; i < due_.size(); ++i) {
    if (!due_[i] || now < due_[i]) continue;
    due_[i].reset();
    transport.start(server_.request(limits_.metrics[i]), [this, i, now](const env::HttpAnswer& answer) {
      verdict::MetricSample sample = server_.read(limits_.metrics[i], answer);
      sample.limit = i;
      sample.time = now - MonotonicTime();
      sample.took = os::monotonic_now() - now;
      // Ignored: a sample that is missing never counts as a pass.
      static_cast<void>(os::write_all(log_.get(), print_json(verdict::encode_sample(sample)) + "\n"));
      due_[i] = now + kMetricSampleEvery;
    });
  }
  transport.wait(until);
}

std::vector<verdict::MetricSample> MetricSampler::samples_since(MonotonicTime start) const {
  std::string text;
  std::array<char, 65536> block{};
  // The parent writes at the descriptor's offset, which a plain read would move.
  for (ssize_t size = 0; (size = ::pread(log_.get(), block.data(), block.size(), std::ssize(text))) > 0;)
    text.append(block.data(), static_cast<std::size_t>(size));
  std::vector<verdict::MetricSample> samples;
  for (const std::string_view line : split_at<std::string_view>(text, "\n")) {
    const Result<Value> value = parse_json(line);
    if (!value.ok()) continue;  // Ignored: the last line may be half written.
    verdict::MetricSample sample = verdict::decode_sample(*value);
    sample.time = MonotonicTime() + sample.time - start;
    if (sample.time >= Duration()) samples.push_back(std::move(sample));
  }
  return samples;
}

}  // namespace ordeal::campaign
