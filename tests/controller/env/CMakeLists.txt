ordeal_test(env_test SOURCES addresses_test.cc faults/cluster_state_test.cc driver/driver_test.cc fault_support_test.cc faults/link_probe_test.cc wire/reach_test.cc replica_end_test.cc wire/wire_test.cc
            driver/counter_reader_test.cc
            DEPS ordeal::env ordeal::test_support)
ordeal_test(env_docker_test SOURCES container/archive_test.cc docker/context_test.cc docker/engine_test.cc docker/replies_test.cc
                                    docker/machine_files_test.cc docker/service_test.cc
            DEPS ordeal::env ordeal::test_support Boost::json)
ordeal_test(env_ssh_test SOURCES ssh/machines_test.cc DEPS ordeal::env)
ordeal_test(env_agents_test SOURCES faults/agents_test.cc faults/agents_return_test.cc DEPS ordeal::env LABEL integration)
ordeal_test(env_transport_test SOURCES wire/transport_test.cc DEPS ordeal::env LABEL integration)
ordeal_test(env_namespaces_test SOURCES namespaces_test.cc DEPS ordeal::env ordeal::integration_support LABEL integration)
ordeal_test(env_doctor_test SOURCES doctor_test.cc DEPS ordeal::env ordeal::test_support LABEL integration)
if(TARGET ordeal-node AND TARGET ordeal-agent)
  ordeal_test(env_cluster_test SOURCES local/cluster_test.cc DEPS ordeal::systems ordeal::verdict ordeal::test_support LABEL integration TIMEOUT 300)
  add_dependencies(env_cluster_test ordeal-node ordeal-agent)
endif()
ordeal_test(env_k8s_test SOURCES k8s/access_test.cc k8s/api_test.cc k8s/release_test.cc k8s/services_test.cc k8s/target_test.cc
            DEPS ordeal::env ordeal::os_json Boost::json ordeal::test_support LABEL integration)
ordeal_test(env_k8s_job_test SOURCES k8s/folder_lines_test.cc k8s/pod_settings_test.cc k8s/shard_job_test.cc
            DEPS ordeal::env ordeal::os_json ordeal::test_support Boost::json LABEL integration)
ordeal_test(env_k8s_safety_test SOURCES k8s/run_traffic_test.cc k8s/safety_test.cc k8s/target_pods_test.cc DEPS ordeal::env ordeal::os_json Boost::json
            LABEL integration)
