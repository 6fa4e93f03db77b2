#pragma once
// What the flags of `ordeal run` say about Kubernetes.

#include <string>

namespace ordeal::env::k8s {

struct Settings {
  std::string kubeconfig;           ///< empty: KUBECONFIG, else ~/.kube/config
  std::string context;              ///< of the kubeconfig; empty: the current one
  std::string name_space;           ///< empty: that of the context
  std::string image;                ///< has our programs in its PATH
  std::string client_image;         ///< runs the system's client program in a Job; empty: `image`
  std::string storage_class;        ///< of the nodes' volumes; empty: the default; kNoStorage: in the pod
  std::string stateful_set;         ///< one of k8s/ that waits for a run; empty: the run makes its own
  std::string controller = "auto";  ///< "here", "job", or "auto": here when pods can be reached from here

  friend bool operator==(const Settings&, const Settings&) = default;
};

inline constexpr const char* kNoStorage = "none";

}  // namespace ordeal::env::k8s
