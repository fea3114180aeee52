using Orchestrator.Tests.Bench.Laptops;
using Orchestrator.Tests.Bench.Autoscaling;
using Orchestrator.Tests.Bench.Builds;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Containers;
using Orchestrator.Tests.Bench.History;
using Orchestrator.Tests.Bench.Journal;
using Orchestrator.Tests.Bench.Network;
using Orchestrator.Tests.Bench.Proxy;
using Orchestrator.Tests.Bench.Raft;
using Orchestrator.Tests.Bench.Registries;
using Orchestrator.Tests.Bench.Releases;
using Orchestrator.Tests.Bench.Rpc;
using Orchestrator.Tests.Bench.Runtime;
using Orchestrator.Tests.Bench.Scale;
using Orchestrator.Tests.Bench.Scheduling;
using Orchestrator.Tests.Bench.Services;
using Orchestrator.Tests.Bench.SharedFolders;
using Orchestrator.Tests.Bench.Survey;
using Orchestrator.Tests.Bench.Volumes;

return args switch
{
    ["runtime"] => await RuntimeBench.RunAsync(),
    ["exec-latency", .. var rest] => await ExecLatency.RunAsync(rest),
    ["logs", .. var rest] => await LogBench.RunAsync(rest),
    ["history", .. var rest] => HistoryBench.Run(rest),
    ["search", .. var rest] => await SearchBench.RunAsync(rest),
    ["services", .. var rest] => await ServiceStart.RunAsync(rest),
    ["stacks", .. var rest] => await LargeStackBench.RunAsync(rest),
    ["survey", .. var rest] => await SurveyBench.RunAsync(rest),
    ["updates", .. var rest] => await ServiceUpdateRun.RunAsync(rest),
    ["five-hosts", .. var rest] => await FiveHostBench.RunAsync(rest),
    ["traffic", .. var rest] => await UpdateTraffic.RunAsync(rest),
    ["autoscale", .. var rest] => await AutoscaleBench.RunAsync(rest),
    ["repair", .. var rest] => await RepairBench.RunAsync(rest),
    ["load", var url] => await RequestLoad.RunAsync(url),
    ["memory", .. var rest] => await IdleMemory.RunAsync(rest),
    ["writes", .. var rest] => await WriteBench.RunAsync(rest),
    ["lab", .. var rest] => await LabBench.RunAsync(rest),
    ["scale", "chart", var svg, _, ..] => await ScaleChart.RunAsync(svg, args[3..]),
    ["scale", "writer", var socket] => await WriteProbe.RunAsync(socket),
    ["scale", .. var rest] => await ScaleBench.RunAsync(rest),
    ["small", var former, .. var rest] => await SmallClusterBench.RunAsync(former, rest),
    ["node", var former] => await NodeCostBench.RunAsync(former),
    ["portable", var program, .. var rest] => await PortableBench.RunAsync(program, rest),
    ["hosts", var former, .. var rest] => await LeaderCostBench.RunAsync(former, rest),
    ["laptop", "peers", .. var rest] => await PeerDeployBench.RunAsync(rest),
    ["laptop", var former, .. var rest] => await LaptopBench.RunAsync(former, rest),
    ["soak", .. var rest] => await SoakRun.RunAsync(rest),
    ["ask", .. var urls] => await SoakTraffic.RunAsync(urls),
    ["network", .. var rest] => await NetworkBench.RunAsync(rest),
    ["raft", .. var rest] => await RaftBench.RunAsync(rest),
    ["placement", .. var rest] => await PlacementBench.RunAsync(rest),
    ["proxy", .. var rest] => await ProxyBench.RunAsync(rest),
    ["rpc", .. var rest] => await RpcBench.RunAsync(rest),
    ["exec", .. var rest] => await ExecBench.RunAsync(rest),
    ["commands", .. var rest] => await CommandBench.RunAsync(rest),
    ["registry", .. var rest] => await RegistryBench.RunAsync(rest),
    ["transfers", .. var rest] => await TransferBench.RunAsync(rest),
    ["idle", .. var rest] => await IdleBench.RunAsync(rest),
    ["idle-bytes", var former, .. var rest] => await IdleBytesBench.RunAsync(former, rest),
    ["serving", .. var rest] => await ServingBench.RunAsync(rest),
    ["builds", "disk", .. var rest] => await LayerSizeBench.RunAsync(rest),
    ["builds", .. var rest] => await BuildBench.RunAsync(rest),
    ["journal", .. var rest] => await JournalBench.RunAsync(rest),
    ["volumes", .. var rest] => await VolumeBench.RunAsync(rest),
    ["folder-moves", .. var rest] => await FolderMoveBench.RunAsync(rest),
    ["shared-folders", .. var rest] => await SharedFolderBench.RunAsync(rest),
    _ => Usage(),
};

static int Usage()
{
    Console.Error.WriteLine("""
        usage: ORCH_BINARY=build/release/orch dotnet run -c Release --project tests/bench -- BENCHMARK [ARGUMENTS]
          runtime             a container's whole life, beside runc (package: runc)
          exec-latency [ROUNDS]  exec true, the runtime's part alone
          logs [MEGABYTES]    one container's output into its log: rate, loss, the shim's memory
          search [MEGABYTES]  service logs --grep in one task's log, beside grep in its file
          history [SERVICES…]  a week of one node's history: time and memory for a minute, its size, and the time to read it
          services [ROUNDS [alone]]  service create → replicas running, beside Docker Swarm (packages: docker.io iproute2)
          stacks [ROUNDS [SERVICES [all]]]  CPU time of client and daemon for 300 services with volumes, beside 30; the idle daemon
          survey [ROW…] [INTERFACE…]  every feature through orch, laptop, docker and dashboard, for two sizes, beside its peer (packages: chromium docker.io iproute2 openssh-server restic rsync)
          exec [ROUNDS]       exec true in a running container, beside Docker (package: docker.io)
          commands [ROUNDS]   service ls, ps, exec and run --rm as whole commands, beside Docker's client and daemon (packages: docker.io iproute2)
          updates [ROUNDS [alone]]   rolling update of 30 replicas under requests, beside Docker Swarm (packages: docker.io iproute2 util-linux)
          five-hosts [ROUNDS [alone]]  create, update and scale on five hosts, beside Docker Swarm (packages: docker.io iproute2)
          traffic [UPDATES]   requests that fail while a service is updated on three hosts, by published port, address and name: none may
          autoscale [chart SVG]  three hosts: from zero to the first response, and a tenfold step of the load; or the chart of a load that rises, falls and stops
          repair [FAULTS]     time until a deleted or changed link, route or rule is right again, on three hosts under requests (packages: iproute2 nftables)
          network [ROUNDS [SECONDS]]  streams and small requests between two hosts: overlay beside Docker Swarm, routed beside a plain path, virtual address beside direct, encrypted beside plain WireGuard (packages: docker.io iproute2 iperf3 nginx wrk curl wireguard-go wireguard-tools)
          network access [ROUNDS]  streams, requests and new connections with no "allow", 10 rules and 1,000 rules (packages: iproute2 iperf3 nginx wrk curl)
          network services [COUNTS…]  one change of a port and one connection beside 10, 1,000 and 5,000 services (package: iproute2)
          raft [PROPOSERS…]   entries through three voters of this process: what the log alone costs
          placement [ROUNDS]  100,000 tasks onto 1,000 nodes; beside SwarmKit if SWARMKIT_SCHEDULER_TEST names its scheduler's test binary
          proxy [requests] [ROUNDS [SECONDS]]  requests through the proxy on one CPU, also with 10,000 routes, and its memory; beside Traefik, Caddy and nginx if they are on PATH (packages: wrk nginx caddy iproute2 util-linux)
          proxy changes       three hosts with 10,000 routes: time until all serve a new one; "proxy" alone runs both parts
          proxy tcp [ROUNDS [SECONDS]]  small messages and bytes through a TCP route on one CPU, beside Traefik, which must be on PATH
          rpc [SECONDS]       calls and streams between two members, 1 and 64 at once
          writes [ROUNDS] [--clients 1,64,512] [--sync-delay MS] [--only orch|etcd] [--former BINARY]   writes of 256 bytes through three managers, beside etcd or another release (packages: etcd-server iproute2 util-linux; gcc for --sync-delay)
          lab [ROUNDS]        five hosts: leader cut off, 30 replicas spread; beside recorded figures of Docker Swarm
          scale AGENTS TASKS [OPTIONS]  three managers and simulated agents: rate, latency, memory, a change of leader; --day SECONDS: random operations with invariants (packages: iproute2 util-linux)
          scale chart SVG RESULTS…  time and memory against size, from the files of scale --save
          small FORMER-BINARY [ROUNDS]  1 and 30 replicas, memory, leader cut off; beside another release (package: iproute2)
          node FORMER-BINARY  idle memory and CPU time with 1 and 200 containers, and short commands; beside another release (package: iproute2)
          portable PORTABLE-BINARY [ROUNDS]  five new hosts and the proxy, beside the native program (packages: wrk nginx iproute2)
          hosts FORMER-BINARY|alone [HOSTS [TASKS]]  the leader's CPU time in a lab of 50 hosts with 500 tasks, idle and for one more replica; beside another release
          laptop peers [ROUNDS]  the same deploys beside Docker Compose and Docker Swarm (packages: openssh-server docker.io curl)
          laptop FORMER-BINARY [ROUNDS]  deploys, exec and logs through ssh with a round trip of 50 ms; beside another release (package: openssh-server)
          soak [MINUTES]      ten services with traffic on five hosts that are cut off, slowed down, filled, restarted and without power (packages: e2fsprogs iproute2)
          memory [CONTAINERS] PSS of daemon and shim, idle and with idle containers (package: iproute2)
          registry [ROUNDS [MEGABYTES]]  push and pull 8 layers of so many megabytes, beside docker-registry (packages: docker-registry openssl)
          transfers [ROUNDS [MEGABYTES]]  push, and pull with unpacking, beside Docker (packages: docker.io docker-registry iproute2)
          idle [SECONDS]      processor time and memory of three idle managers and a worker
          idle-bytes FORMER-BINARY [SECONDS]  the bytes that three idle managers write and send; beside another release
          serving [ROUNDS]    pulls by 1, 8 and 32 clients that only read: rate of a registry with one processor, and its time; beside docker-registry (packages: docker-registry openssl util-linux)
          builds disk [FOLDER…]  the disk that a built layer of each folder takes, beside that of its files (package: iproute2)
          builds [ROUNDS [FILES [0|1]]]  docker build of five kinds, beside Docker with BuildKit off (0) and on (1, needs buildx) (packages: docker.io iproute2)
          volumes [ROW [SIZE]]  first-large, first-small, next-large, next-small: copies of a volume beside rsync over ssh; folder: the deploy of a mounted folder beside it; folder-disk: its space on three nodes; freeze: the freeze and the reads of a copy; drain, standby, standby-memory: PostgreSQL under pgbench; failover: its outage after a power cut, with SIZE as failover.after in seconds; memory-large, memory-small. SIZE is in megabytes, or in files for folder and *-small (packages: openssh-server rsync postgresql-15 time)
          volumes failover-leader [SECONDS]  the same outage if the database's node is the leader
          folder-moves [ROUNDS [FILES]]  the longest call on a shared folder during a move, with many files and with one
          shared-folders [ROUNDS [MEGABYTES [ARCHIVE…]]]  calls on a shared folder beside sshfs, WordPress beside a local folder, and memory; the archives have wordpress:6 and mariadb:10.11, and are made by default (packages: glusterfs-client sshfs openssh-server python3 curl procps)
          journal [SECONDS [postgres://… | mysql://…]]   entries of 256 bytes through one journal, beside a plain fsync loop; with scripts/slow-sync 5 before it: on a slow disk
        """);
    return 1;
}
