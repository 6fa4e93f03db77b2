# Planned changes of real servers behind their Services, with the chart in ./servers. scenarios_release.sh has the helpers.
# shellcheck shell=bash disable=SC2154,SC2034

servers=(--system "$tests/servers" --plan plan.yaml)
upgrade='fault: upgrade, set: {version: 2}'
says_not() { if grep -E -- "$1" said; then false; fi; }

# image_of NAME PATH...: loads k8s-lab.local/NAME:1, once in a lab.
image_of() {
  [[ ! -e $lab/image-$1 ]] || return 0
  "$tests/lab/pod-image" "k8s-lab.local/$1:1" image.tar "${@:2}"
  load_image image.tar
  rm image.tar
  touch "$lab/image-$1"
}
# The lab has no network, so this comes before it.
install_servers() (
  # shellcheck source=/dev/null
  source "$tests/../../cmake/packages.sh"
  ordeal_install_idle nginx nodejs python3-grpcio python3-pkg-resources sqlite3 postgresql patroni python3-etcd python3-psycopg2
)
server_images() {
  local modules=/usr/lib/python3/dist-packages parts
  STOP_SIGNAL=SIGQUIT image_of nginx /usr/sbin/nginx
  # Debian's build loads some of its parts from files.
  mapfile -t parts < <(ls -d /usr/share/nodejs/{cjs-module-lexer,undici,acorn,acorn-walk} 2> /dev/null || true)
  image_of node /usr/bin/node "${parts[@]}"
  image_of grpc /usr/bin/python3 /usr/lib/python3.* $modules/{grpc,six.py,pkg_resources} $modules/grpc/_cython/*.so
  image_of sqlite /usr/bin/python3 /usr/lib/python3.* /usr/bin/sqlite3
}

kept_connections() {
  server_images
  changes "$rollout"
  verdict_is 0 "${servers[@]}"
  verdict_is 0 "${servers[@]}" --set server=node
  accused 'on kept connections through the Service' "${servers[@]}" --set server=node --set mode=exit
  says 'hint: .*exits with open requests'
  accused 'killed after the grace period of 10 s' "${servers[@]}" --set server=node --set mode=no-handler --set pre_stop=none
  says_not 'Connection refused|missing .preStop'
  changes 'fault: rollout, target: back'
  verdict_is 0 "${servers[@]}" --set server=grpc
  accused 'hint: .*exits with open requests' "${servers[@]}" --set server=grpc --set mode=abrupt
}

service_mistakes() {
  server_images
  changes "$upgrade"
  accused 'event: .*the pod migrate-.* of the Job migrate as an endpoint' "${servers[@]}" --set mistake=hook-in-service
  accused 'hint: .*selector. of the Service' "${servers[@]}" --set mistake=service-selects-version
  says_not migration
  changes 'fault: scale, target: web, replicas: 1'
  accused 'event: .*FailedPreStopHook' "${servers[@]}" --set pre_stop=broken
  changes "$evict"
  accused 'hint: .*a second PodDisruptionBudget' "${servers[@]}" --set mistake=two-budgets
  says_not 'minAvailable|an answer was wrong'
}

next_releases() {
  server_images
  changes "$upgrade"
  accused 'was rejected: .*field is immutable' "${servers[@]}" --set mistake=immutable
  changes 'fault: upgrade, set: {replicas: 1}' "$evict"
  verdict_is 0 "${servers[@]}"
  all_verified 2
  changes "$upgrade" 'fault: upgrade, set: {version: 3}'
  accused 'the Job migrate-3 failed' "${servers[@]}" --set mistake=job-of-revision
  says_not 'migrate-2 failed'
}

programs_that_cannot_start() {
  server_images
  for event in "$rollout" 'fault: kill, target: web-1'; do
    changes "$event"
    run 254 "${servers[@]}" --set mistake=no-program
    says '/bin/missing.*[Nn]o such file'
    says_not 'did not start within'
  done
}

# The kill needs the supervisor, and the preStop fails unless nginx is process 1.
process_one() {
  server_images
  changes "$rollout" 'fault: kill, target: web-1' "$evict" "$upgrade" 'fault: kill, target: web-2'
  verdict_is 0 "${servers[@]}" --set pre_stop=quit
  all_verified 5
  says_not 'not checked: how the program stops'
  [[ $(grep -c hook_failed store/latest/history.jsonl) == 0 ]]
}

scaffold() {
  server_images
  helm create chart
  cat > values.yaml << 'YAML'
image: {repository: k8s-lab.local/scaffold, tag: "1"}
YAML
  STOP_SIGNAL=SIGQUIT image_of scaffold /usr/sbin/nginx
  sed -i 's|^\( *\)imagePullPolicy: .*|&\n\1command: [sh, -c, "echo '"'user root; error_log stderr; events {} http { access_log off; server { listen 80; return 200; } }'"' > /tmp/conf; mkdir -p /var/lib/nginx; exec nginx -e stderr -c /tmp/conf -g '"'daemon off;'"'"]|' chart/templates/deployment.yaml
  "$ordeal" init new --from chart
  sed -i 's|values: \[\]|values: [../values.yaml]|' new/system.yaml
  accused 'hint: .*missing .preStop' --system new
  says 'hint: to accept that a single replica'
  says 'round [0-9]+: not a violation: it lost'
  sed -i 's|^\( *\)imagePullPolicy: .*|&\n\1lifecycle: {preStop: {sleep: {seconds: 5}}}|' chart/templates/deployment.yaml
  verdict_is 0 --system new
}

copy_from_office() {
  local from=office
  server_images
  local notes=(--system "$tests/notes" --plan plan.yaml --client-image k8s-lab.local/sqlite:1)
  changes 'fault: kill, target: notes-1'
  verdict_is 0 "${notes[@]}"
  says 'the controller runs as Job'
  changes 'fault: rollout, target: notes'
  accused '[Ll]ost write' "${notes[@]}" --no-control
  changes "$upgrade"
  accused 'on new connections through the Service' "${servers[@]}" --set mistake=hook-in-service
  eventually no_copy
  begin "${servers[@]}"
  awaits 'injected: upgrade'
  kill -KILL "$controller"
  eventually no_copy
  eventually nothing_left
}
