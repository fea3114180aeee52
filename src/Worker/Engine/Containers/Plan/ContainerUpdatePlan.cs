using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Changes the limits and the restart policy of an existing container (moby, <c>container_unix.go</c>, UpdateContainer).</summary>
/// <param name="Next">The new settings, which also apply after a restart.</param>
/// <param name="Change">What changes for the running container; null: nothing.</param>
internal sealed record ContainerUpdatePlan(HostConfig Next, OciResources? Change)
{
    /// <summary>The field of the problem that a valid policy conflicts with the container's other settings.</summary>
    internal const string RestartPolicyField = "RestartPolicy";

    /// <summary>One for each limit that this host cannot enforce.</summary>
    internal required IReadOnlyList<string> Warnings { get; init; }

    /// <param name="request">The requested changes. Values that are 0, null or empty change nothing.</param>
    internal static ContainerUpdatePlan Build(HostConfig host, ContainerUpdateRequest request, HostFacts facts, List<Problem> problems)
    {
        Conflicts(host, request, problems);
        var merged = host with
        {
            CpuShares = Or(request.CpuShares, host.CpuShares),
            NanoCpus = Or(request.NanoCpus, host.NanoCpus),
            CpuPeriod = Or(request.CpuPeriod, host.CpuPeriod),
            CpuQuota = Or(request.CpuQuota, host.CpuQuota),
            CpuRealtimePeriod = Or(request.CpuRealtimePeriod, host.CpuRealtimePeriod),
            CpuRealtimeRuntime = Or(request.CpuRealtimeRuntime, host.CpuRealtimeRuntime),
            CpusetCpus = string.IsNullOrEmpty(request.CpusetCpus) ? host.CpusetCpus : request.CpusetCpus,
            CpusetMems = string.IsNullOrEmpty(request.CpusetMems) ? host.CpusetMems : request.CpusetMems,
            Memory = Or(request.Memory, host.Memory),
            MemorySwap = Or(request.MemorySwap, host.MemorySwap),
            MemoryReservation = Or(request.MemoryReservation, host.MemoryReservation),
            BlkioWeight = request.BlkioWeight != 0 ? request.BlkioWeight : host.BlkioWeight,
            PidsLimit = request.PidsLimit ?? host.PidsLimit,
            RestartPolicy = request.RestartPolicy is { Name.Length: > 0 } policy ? policy : host.RestartPolicy,
        };
        ResourcePlan.Check(merged, facts, problems);
        ContainerRestartPlan.Check(merged.RestartPolicy, autoRemove: false, problems);
        var (next, warnings) = LimitPlan.Adapt(merged, facts.Limits);
        return new(next, ChangeOf(request, next, facts)) { Warnings = warnings };
    }

    private static void Conflicts(HostConfig host, ContainerUpdateRequest request, List<Problem> problems)
    {
        void Refuse(string field, string message) => problems.Add(new Problem(field, message));

        if (request.NanoCpus > 0 && host.CpuPeriod > 0)
            Refuse("NanoCpus", "Conflicting options: Nano CPUs cannot be updated as CPU Period has already been set");
        if (request.NanoCpus > 0 && host.CpuQuota > 0)
            Refuse("NanoCpus", "Conflicting options: Nano CPUs cannot be updated as CPU Quota has already been set");
        if (request.CpuPeriod > 0 && host.NanoCpus > 0)
            Refuse("CpuPeriod", "Conflicting options: CPU Period cannot be updated as NanoCPUs has already been set");
        if (request.CpuQuota > 0 && host.NanoCpus > 0)
            Refuse("CpuQuota", "Conflicting options: CPU Quota cannot be updated as NanoCPUs has already been set");
        if (request is { Memory: > 0, MemorySwap: 0 } && host.MemorySwap > 0 && request.Memory > host.MemorySwap)
            Refuse("Memory", "Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time");
        if (host.AutoRemove && request.RestartPolicy is { Name: not ("" or "no") })
            Refuse(RestartPolicyField, "Restart policy cannot be updated because AutoRemove is enabled for the container");
    }

    /// <summary>Values that depend on each other are sent together: quota and period, memory and swap.</summary>
    private static OciResources? ChangeOf(ContainerUpdateRequest request, HostConfig merged, HostFacts facts)
    {
        var (cpu, memory) = (ResourcePlan.Cpu(merged) ?? new(), ResourcePlan.Memory(merged, facts) ?? new());
        var time = request.NanoCpus != 0 || request.CpuPeriod != 0 || request.CpuQuota != 0;
        var realtime = request.CpuRealtimePeriod != 0 || request.CpuRealtimeRuntime != 0;
        var bytes = request.Memory != 0 || request.MemorySwap != 0;
        var newCpu = new OciCpu
        {
            Shares = request.CpuShares != 0 ? cpu.Shares : null,
            Quota = time ? cpu.Quota : null,
            Period = time ? cpu.Period : null,
            RealtimePeriod = realtime ? cpu.RealtimePeriod : null,
            RealtimeRuntime = realtime ? cpu.RealtimeRuntime : null,
            Cpus = string.IsNullOrEmpty(request.CpusetCpus) ? null : cpu.Cpus,
            Mems = string.IsNullOrEmpty(request.CpusetMems) ? null : cpu.Mems,
        };
        var newMemory = new OciMemory
        {
            Limit = bytes ? memory.Limit : null,
            Swap = bytes ? memory.Swap : null,
            Reservation = request.MemoryReservation != 0 ? memory.Reservation : null,
        };
        var change = new OciResources
        {
            Cpu = newCpu == new OciCpu() ? null : newCpu,
            Memory = newMemory == new OciMemory() ? null : newMemory,
            Pids = request.PidsLimit is { } pids && facts.Limits.Pids ? new OciPids { Limit = pids > 0 ? pids : -1 } : null,
            BlockIO = request.BlkioWeight != 0 && merged.BlkioWeight != 0
                ? new OciBlockIo { Weight = (ushort)Math.Clamp(merged.BlkioWeight, 0, ushort.MaxValue) }
                : null,
        };
        return change is { Cpu: null, Memory: null, Pids: null, BlockIO: null } ? null : change;
    }

    private static long Or(long asked, long had) => asked != 0 ? asked : had;
}
