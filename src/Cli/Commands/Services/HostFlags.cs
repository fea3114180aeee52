using System.CommandLine;
using Orchestrator.Cli.Commands.Containers.Creation;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>Flags of <c>run</c> that orch also has for services. Docker does not.</summary>
/// <param name="add">The suffix of list flags: empty for create, <c>-add</c> for update.</param>
internal sealed class HostFlags(string add)
{
    private readonly Option<bool> privileged = Flags.Switch("--privileged", "Give extended privileges to the service's containers");
    private readonly Option<string[]> device = Flags.List("--device" + add, "Add a host device to the service's containers", "list");
    private readonly Option<string[]> deviceRule = Flags.List(
        "--device-cgroup-rule" + add, "Add a rule to the cgroup allowed devices list", "list");
    private readonly Option<string[]> gpus = Flags.List(
        "--gpus", "GPUs reserved exclusively for each task (a number, all, or device=ID; 0 for none)", "gpu-request");
    private readonly Option<string?> shmSize = Flags.Text("--shm-size", "Size of /dev/shm", "bytes");
    private readonly Option<string?> ipc = Flags.Text("--ipc", "IPC mode to use (private, shareable, host, none)");
    private readonly Option<string?> pid = Flags.Text("--pid", "PID namespace to use (host)");
    private readonly Option<string?> uts = Flags.Text("--uts", "UTS namespace to use (host)");
    private readonly Option<string?> cgroupns = Flags.Text("--cgroupns", "Cgroup namespace to use (host, private)");
    private readonly Option<string?> cpusetCpus = Flags.Text("--cpuset-cpus", "CPUs in which to allow execution (0-3, 0,1)");
    private readonly Option<string?> cpuShares = Flags.Text("--cpu-shares", "CPU shares (relative weight)", "int");
    private readonly Option<string?> memorySwap = Flags.Text(
        "--memory-swap", "Swap limit equal to memory plus swap: '-1' to enable unlimited swap", "bytes");
    private readonly Option<string?> swappiness = Flags.Text(
        "--memory-swappiness", "Tune container memory swappiness (0 to 100, or -1 for the host's setting)", "int");
    private readonly Option<bool> oomKillDisable = Flags.Switch("--oom-kill-disable", "Disable OOM Killer");

    internal IEnumerable<Option> All =>
    [
        privileged, device, deviceRule, gpus, shmSize, ipc, pid, uts, cgroupns, cpusetCpus, cpuShares, memorySwap, swappiness,
        oomKillDisable,
    ];

    internal ContainerExtension? Apply(Invocation call, ContainerExtension? old)
    {
        if (!All.Any(call.Has))
            return old;
        old ??= new ContainerExtension();
        return old with
        {
            Privileged = call.Has(privileged) ? call.Get(privileged) : old.Privileged,
            Devices = ServiceFlags.Replaced(old.Devices, (call.Get(device) ?? []).Select(DeviceFlag.Parse), d => d.PathInContainer),
            DeviceCgroupRules = [.. old.DeviceCgroupRules.Union(call.Get(deviceRule) ?? [], StringComparer.Ordinal)],
            DeviceRequests = call.Has(gpus)
                ? [.. (call.Get(gpus) ?? []).Select(GpuFlag.Parse).Where(request => request is not { Count: 0, DeviceIds.Count: 0 })]
                : old.DeviceRequests,
            ShmSize = FlagValues.Parse(call, shmSize, ByteSizes.Parse) ?? old.ShmSize,
            IpcMode = call.Get(ipc) ?? old.IpcMode,
            PidMode = call.Get(pid) ?? old.PidMode,
            UtsMode = call.Get(uts) ?? old.UtsMode,
            CgroupnsMode = call.Get(cgroupns) ?? old.CgroupnsMode,
            CpusetCpus = call.Get(cpusetCpus) ?? old.CpusetCpus,
            CpuShares = FlagValues.Integer(call, cpuShares) ?? old.CpuShares,
            MemorySwap = call.Get(memorySwap) == "-1" ? -1 : FlagValues.Parse(call, memorySwap, ByteSizes.Parse) ?? old.MemorySwap,
            MemorySwappiness = FlagValues.Integer(call, swappiness) ?? old.MemorySwappiness,
            OomKillDisable = call.Has(oomKillDisable) ? call.Get(oomKillDisable) : old.OomKillDisable,
        };
    }
}
