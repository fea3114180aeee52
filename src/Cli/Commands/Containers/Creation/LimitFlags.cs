using System.CommandLine;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>Limits of memory, CPU, processes and block I/O, and ulimits.</summary>
internal sealed class LimitFlags
{
    private readonly Option<string?> memory = Flags.Text("--memory", "Memory limit", "bytes", "-m");
    private readonly Option<string?> memoryReservation = Flags.Text("--memory-reservation", "Memory soft limit", "bytes");
    private readonly Option<string?> memorySwap = Flags.Text(
        "--memory-swap", "Swap limit equal to memory plus swap: '-1' to enable unlimited swap", "bytes");
    private readonly Option<string?> swappiness = Flags.Text("--memory-swappiness", "Tune container memory swappiness (0 to 100)", "int");
    private readonly Option<bool> oomKillDisable = Flags.Switch("--oom-kill-disable", "Disable OOM Killer");
    private readonly Option<string?> oomScore = Flags.Text("--oom-score-adj", "Tune host's OOM preferences (-1000 to 1000)", "int");
    private readonly Option<string?> cpus = Flags.Text("--cpus", "Number of CPUs", "decimal");
    private readonly Option<string?> cpuShares = Flags.Text("--cpu-shares", "CPU shares (relative weight)", "int", "-c");
    private readonly Option<string?> cpuPeriod = Flags.Text("--cpu-period", "Limit CPU CFS (Completely Fair Scheduler) period", "int");
    private readonly Option<string?> cpuQuota = Flags.Text("--cpu-quota", "Limit CPU CFS (Completely Fair Scheduler) quota", "int");
    private readonly Option<string?> rtPeriod = Flags.Text("--cpu-rt-period", "Limit CPU real-time period in microseconds", "int");
    private readonly Option<string?> rtRuntime = Flags.Text("--cpu-rt-runtime", "Limit CPU real-time runtime in microseconds", "int");
    private readonly Option<string?> cpusetCpus = Flags.Text("--cpuset-cpus", "CPUs in which to allow execution (0-3, 0,1)");
    private readonly Option<string?> cpusetMems = Flags.Text("--cpuset-mems", "MEMs in which to allow execution (0-3, 0,1)");
    private readonly Option<string?> pids = Flags.Text("--pids-limit", "Tune container pids limit (set -1 for unlimited)", "int");
    private readonly Option<string[]> ulimit = Flags.List("--ulimit", "Ulimit options", "ulimit");
    private readonly Option<string?> blkioWeight = Flags.Text(
        "--blkio-weight", "Block IO (relative weight), between 10 and 1000, or 0 to disable", "uint16");
    private readonly Option<string[]> blkioWeightDevice = Flags.List(
        "--blkio-weight-device", "Block IO weight (relative device weight)", "list");
    private readonly Option<string[]> readBps = Flags.List("--device-read-bps", "Limit read rate (bytes per second) from a device", "list");
    private readonly Option<string[]> writeBps = Flags.List(
        "--device-write-bps", "Limit write rate (bytes per second) to a device", "list");
    private readonly Option<string[]> readIops = Flags.List("--device-read-iops", "Limit read rate (IO per second) from a device", "list");
    private readonly Option<string[]> writeIops = Flags.List("--device-write-iops", "Limit write rate (IO per second) to a device", "list");

    internal IEnumerable<Option> All =>
    [
        memory, memoryReservation, memorySwap, swappiness, oomKillDisable, oomScore, cpus, cpuShares, cpuPeriod, cpuQuota, rtPeriod,
        rtRuntime, cpusetCpus, cpusetMems, pids, ulimit, blkioWeight, blkioWeightDevice, readBps, writeBps, readIops, writeIops,
    ];

    internal HostConfig Apply(Invocation call, HostConfig host) => host with
    {
        Memory = FlagValues.Parse(call, memory, ByteSizes.Parse) ?? 0,
        MemoryReservation = FlagValues.Parse(call, memoryReservation, ByteSizes.Parse) ?? 0,
        MemorySwap = call.Get(memorySwap) == "-1" ? -1 : FlagValues.Parse(call, memorySwap, ByteSizes.Parse) ?? 0,
        MemorySwappiness = FlagValues.Integer(call, swappiness),
        OomKillDisable = call.Has(oomKillDisable) ? call.Get(oomKillDisable) : null,
        OomScoreAdj = FlagValues.Integer(call, oomScore) ?? 0,
        NanoCpus = FlagValues.Parse(call, cpus, CpuAmounts.Parse) ?? 0,
        CpuShares = FlagValues.Integer(call, cpuShares) ?? 0,
        CpuPeriod = FlagValues.Integer(call, cpuPeriod) ?? 0,
        CpuQuota = FlagValues.Integer(call, cpuQuota) ?? 0,
        CpuRealtimePeriod = FlagValues.Integer(call, rtPeriod) ?? 0,
        CpuRealtimeRuntime = FlagValues.Integer(call, rtRuntime) ?? 0,
        CpusetCpus = call.Get(cpusetCpus),
        CpusetMems = call.Get(cpusetMems),
        PidsLimit = FlagValues.Integer(call, pids),
        Ulimits = [.. (call.Get(ulimit) ?? []).Select(FlagValues.Ulimit)],
        BlkioWeight = (int?)FlagValues.Integer(call, blkioWeight) ?? 0,
        BlkioWeightDevice = [.. (call.Get(blkioWeightDevice) ?? []).Select(DeviceFlag.Weight)],
        BlkioDeviceReadBps = [.. (call.Get(readBps) ?? []).Select(DeviceFlag.Bytes)],
        BlkioDeviceWriteBps = [.. (call.Get(writeBps) ?? []).Select(DeviceFlag.Bytes)],
        BlkioDeviceReadIops = [.. (call.Get(readIops) ?? []).Select(DeviceFlag.Operations)],
        BlkioDeviceWriteIops = [.. (call.Get(writeIops) ?? []).Select(DeviceFlag.Operations)],
    };
}
