# shellcheck shell=sh
# Sourced by bin/tenon: runs a cluster for a moment. The JVM of the member that joins last, follows and then leads keeps the classes it has loaded.
PREPARE_SECONDS=120
PREPARE_REQUESTS=60000
PREPARE_MAX_ATTEMPTS=3
# "tenon-bench train" refuses members with other names.
PREPARE_NAME=tenon-prepare-
PREPARE_SHORT_RUN=-XX:TieredStopAtLevel=1
# The JVM's defaults, in place of those of conf/jvm.options: the cache has profiles only of the methods that were optimized during the training.
PREPARE_RECORDED_RUN='-XX:Tier2InvokeNotifyFreqLog=11 -XX:Tier2BackedgeNotifyFreqLog=14'
PREPARE_SERVES='ready to serve client requests'

# $1: which member. Addresses of the loopback network that nobody else uses.
prepare_address() {
    echo "127.$(($$ % 250 + 1)).$(($$ / 250 % 250 + 1)).$1"
}

# $1: which member, $2: port. With TLS, as most clusters have it.
prepare_url() {
    echo "https://$(prepare_address "$1"):$2"
}

# $1: which member. Probes and Prometheus ask there without TLS, as with kubeadm.
prepare_metrics_url() {
    prepare_url "$1" 2381 | sed s/^https/http/
}

# $1: folder, $2: which member, $3: the cluster's state. Says the process.
prepare_member() {
    client=$(prepare_url "$2" 2379)
    peer=$(prepare_url "$2" 2380)
    # With so short a log the last member is sent a snapshot. The full training fills a longer one first.
    short_log='--snapshot-count 3 --experimental-snapshot-catchup-entries 1'
    [ -z "$full" ] || short_log='--snapshot-count 5000 --experimental-snapshot-catchup-entries 1000'
    # shellcheck disable=SC2086 # flags are words
    "$self" --data-dir "$1/$2" --name "$PREPARE_NAME$2" --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" \
        --initial-advertise-peer-urls "$peer" --initial-cluster-state "$3" \
        --initial-cluster "${PREPARE_NAME}1=$(prepare_url 1 2380),${PREPARE_NAME}2=$(prepare_url 2 2380),${PREPARE_NAME}3=$(prepare_url 3 2380)" \
        --listen-metrics-urls "$(prepare_metrics_url "$2")" --auto-tls --peer-cert-file "$1/member.pem" --peer-key-file "$1/member-key.pem" \
        --peer-trusted-ca-file "$1/ca.pem" --peer-client-cert-auth $short_log >"$1/$2.log" 2>&1 &
    members="$members $!"
    member=$!
}

# Waits for a line in the log. $1: folder, $2: which member, $3: its process, $4: the text
prepare_await() {
    waited=0
    until grep -qs "$4" "$1/$2.log"; do
        if ! kill -0 "$3" 2>/dev/null || [ "$waited" -ge $((PREPARE_SECONDS * 5)) ]; then
            prepare_fail "the cluster that was to be learned from does not serve" "$1/$2.log"
        fi
        # Not every system knows parts of a second.
        sleep 0.2 2>/dev/null || sleep 1
        waited=$((waited + 1))
    done
}

# Runs tenon-bench, and again if it fails: on a busy machine the cluster may be without a leader for a moment. $1: folder, $2: what a failure means, then
# the arguments of the command
prepare_bench() {
    bench_log=$1/load.log
    failure=$2
    shift 2
    attempt=1
    until "$home/bin/tenon-bench" "$@" >"$bench_log" 2>&1; do
        [ "$attempt" -lt "$PREPARE_MAX_ATTEMPTS" ] || prepare_fail "$failure" "$bench_log"
        attempt=$((attempt + 1))
        sleep 2
    done
}

# $1: folder, $2: which member, $3: which load, $4: bytes of a value, $5: requests, if not 200
prepare_load() {
    prepare_bench "$1" "the cluster that was to be learned from does not answer" "$3" --endpoints "$(prepare_url "$2" 2379)" \
        --cacert "$1/$2/fixtures/client/cert.pem" --clients 10 --key-space 100 --value-size "$4" --total "${5:-200}" --warmup 0 --seconds "$PREPARE_SECONDS"
}

# With --full: the load of a control plane, long enough for the JVM to find its hot methods. $1: folder, $2: the role, then the members to call
prepare_train() {
    [ -n "$full" ] || return 0
    echo "tenon: training as a $2 with $PREPARE_REQUESTS requests" >&2
    scratch=$1
    shift 2
    endpoints=
    for called in "$@"; do
        endpoints=$endpoints${endpoints:+,}$(prepare_url "$called" 2379)
        cat "$scratch/$called/fixtures/client/cert.pem"
    done >"$scratch/certificates.pem"
    "$home/bin/tenon-bench" train --endpoints "$endpoints" --cacert "$scratch/certificates.pem" --total "$PREPARE_REQUESTS" \
        >"$scratch/load.log" 2>&1 || prepare_fail "the training has failed" "$scratch/load.log"
}

# With --full: waits until a member has compiled all that the load has queued, which is when it uses under a fifth of a core. The cache has a record only of
# methods that were compiled. $1: the process
prepare_await_compilers() {
    [ -n "$full" ] && [ -r "/proc/$1/stat" ] || return 0
    echo "tenon: waiting for the compilers" >&2
    ticks=0
    waited=0
    while [ "$waited" -lt "$PREPARE_SECONDS" ]; do
        before=$ticks
        ticks=$(sed 's/.*) //' "/proc/$1/stat" | { read -r _ _ _ _ _ _ _ _ _ _ _ user system _ && echo $((user + system)); })
        [ $((${ticks:-0} - before)) -ge 20 ] || return 0
        sleep 1
        waited=$((waited + 1))
    done
}

# Makes the cache of "tenon util". $1: folder, $2: which member gives a snapshot
prepare_util() {
    mkdir "$1/util"
    { "$self" util snapshot save --endpoints "$(prepare_url "$2" 2379)" --cacert "$1/$2/fixtures/client/cert.pem" "$1/snapshot.db" &&
        TENON_AOT_OUTPUT=$1/util "$self" util snapshot status "$1/snapshot.db"; } >"$1/load.log" 2>&1 ||
        prepare_fail "tenon util cannot check a snapshot" "$1/load.log"
    # A folder of its own has what was learned from older jars; one that was named may be shared.
    [ -n "$TENON_AOT" ] || rm -f "$folder"/util/*.aot
    mkdir -p "$folder/util"
    for made in "$1"/util/*.aot; do
        sum=$(cksum <"$made") || prepare_fail "this Java keeps no classes of tenon util" "$1/load.log"
        mv "$made" "$folder/util/$(basename "$made" .aot)-${sum%% *}.aot"
    done
}

# $1: the folder of the caches
prepare_has_util() {
    (find_util_cache "${java%/bin/java}" "$1" && [ -n "$util_cache" ])
}

# $1: what happened, $2: file that tells more
prepare_fail() {
    echo "tenon: $1; it said:" >&2
    # The JVM of the recorded member prints further lines after the cause.
    { grep -E '^[{]"level":"(error|fatal)"' "$2" || cat "$2"; } | tail -n 5 >&2
    exit 1
}

# $1: a cache. In this mode a JVM that cannot use the cache ends with 1, before the node refuses the flag with 2.
prepare_is_usable() {
    [ -s "$1" ] || return 1
    TENON_JAVA_OPTS="$TENON_JAVA_OPTS -XX:AOTMode=on" "$self" --no-such-flag >/dev/null 2>&1
    [ $? -eq 2 ]
}

# $1: the file to make, then the arguments of the command
prepare() {
    only_util=
    case $#,$2 in
        1,) full= ;;
        2,--full) full=yes ;;
        2,--if-needed)
            full=
            if prepare_is_usable "$1"; then
                echo "tenon: starts already use $1"
                prepare_has_util "${1%/*}" && exit 0
                # The cache of a node may have the full training.
                only_util=yes
            fi
            ;;
        *)
            echo "usage: tenon prepare [--full | --if-needed]"
            echo "Makes later starts of a node and of tenon util faster, and takes half a minute. --full takes some minutes, and also makes the first minutes after a start faster."
            echo "--if-needed does nothing if an earlier run has prepared the same jars for the same Java."
            case $2 in
                --help | -h) exit 0 ;;
                *) exit 2 ;;
            esac
            ;;
    esac
    folder=$(dirname "$1")
    work=$folder/work.$$
    mkdir -p "$work" || exit 1
    # The flags of the node that this machine runs, and those of its clients, are not meant for these.
    for name in $(env | sed -n 's/^\(ETCD\(CTL\)\{0,1\}_[A-Za-z0-9_]*\)=.*/\1/p'); do
        unset "$name"
    done
    # The profiles must be recorded with both compilers, whatever the tuning of later starts.
    export TENON_TUNING=default
    members=
    # shellcheck disable=SC2086 # processes are words
    trap 'kill -9 $members 2>/dev/null; rm -rf "$work"' EXIT
    trap 'exit 1' HUP INT TERM

    # The other members and the load end before the optimizing compiler pays. Only the member that is recorded needs it, for its profiles.
    options=$TENON_JAVA_OPTS
    export TENON_JAVA_OPTS="$options $PREPARE_SHORT_RUN" TENON_BENCH_OPTS="$PREPARE_SHORT_RUN"
    # Peers have certificates like kubeadm's, and clients get a self-signed one, so that the cache has the classes for both.
    "$home/bin/tenon-bench" certificates "$work" 127.0.0.1 "$(prepare_address 1)" "$(prepare_address 2)" "$(prepare_address 3)" >"$work/load.log" 2>&1 ||
        prepare_fail "no certificates can be made" "$work/load.log"
    prepare_member "$work" 1 new
    first=$member
    prepare_member "$work" 2 new
    second=$member
    prepare_await "$work" 1 "$first" "$PREPARE_SERVES"

    [ -z "$full" ] || prepare_load "$work" 1 put 256 6000

    export TENON_AOT_OUTPUT="$work/aot" TENON_JAVA_OPTS="$PREPARE_RECORDED_RUN $options"
    prepare_member "$work" 3 existing
    unset TENON_AOT_OUTPUT
    TENON_JAVA_OPTS="$options $PREPARE_SHORT_RUN"
    third=$member
    prepare_await "$work" 3 "$third" "$PREPARE_SERVES"
    prepare_load "$work" 3 txn-mixed 256
    prepare_util "$work" 3
    [ -z "$only_util" ] || exit 0
    prepare_train "$work" follower 3 3 1
    prepare_await_compilers "$third"
    # A leader that ends hands over, but on a busy machine that may time out. So the last member also gets a longer log than the first one, and only it
    # can win an election between the two.
    kill "$first"
    wait "$first" 2>/dev/null
    prepare_load "$work" 3 put 256 50
    kill "$second"
    wait "$second" 2>/dev/null
    members=" $third"
    rm "$work/1.log"
    prepare_member "$work" 1 new
    prepare_await "$work" 3 "$third" 'became leader at term'
    prepare_await "$work" 1 "$member" "$PREPARE_SERVES"
    # Large values are compressed.
    prepare_load "$work" 3 put 4096
    prepare_train "$work" leader 3 3 1
    prepare_await_compilers "$third"
    pages=$(prepare_metrics_url 3)
    prepare_bench "$work" "the cluster that was to be learned from shows no metrics" scrape "$pages/readyz" "$pages/health" "$pages/metrics"
    for other in "$third" "$member"; do
        kill "$other"
        # It dies of the signal, which a shell would tell.
        wait "$other" 2>/dev/null
    done
    members=
    [ -s "$work/aot" ] || prepare_fail "this Java keeps no classes" "$work/3.log"

    [ -n "$TENON_AOT" ] || rm -f "$folder"/*.aot
    mv "$work/aot" "$1"
    echo "tenon: later starts use $1"
}
