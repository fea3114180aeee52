using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the settings of a service's containers that the Engine API's services do not have.</summary>
public static class ContainerExtensionValidation
{
    /// <summary>Each problem names the member of <see cref="ContainerExtension"/>.</summary>
    public static IReadOnlyList<Problem> Check(TaskSpec task)
    {
        var found = new ProblemCollector();
        if (task.ContainerSpec is not { Orch: { } own } container)
            return found.Problems;
        foreach (var device in own.Devices)
            found.Add(DeviceValidation.Problems(device)
                .Select(problem => new Problem(nameof(own.Devices), problem) { Item = device.PathOnHost }));
        foreach (var problem in GenericResourceValidation.Problems(own.DeviceRequests))
            found.Add(nameof(own.DeviceRequests), problem);
        foreach (var rule in own.DeviceCgroupRules)
            found.When(DeviceValidation.Rule(rule, out var problem) is null, nameof(own.DeviceCgroupRules), problem, rule);
        found.When(own.ShmSize < 0, nameof(own.ShmSize), "the size of /dev/shm must not be negative");
        Mode(found, nameof(own.IpcMode), own.IpcMode, "private", "shareable", "host", "none");
        Mode(found, nameof(own.PidMode), own.PidMode, "host");
        Mode(found, nameof(own.UtsMode), own.UtsMode, "host");
        Mode(found, nameof(own.CgroupnsMode), own.CgroupnsMode, "private", "host");
        found.When(own.UtsMode == "host" && !string.IsNullOrEmpty(container.Hostname), nameof(own.UtsMode),
            "conflicting options: hostname and the UTS mode");
        foreach (var name in container.Sysctls.Keys.Where(n => own.IpcMode == "host" && !n.StartsWith("net.", StringComparison.Ordinal)))
            found.Add(nameof(own.IpcMode), $"sysctl '{name}' is not allowed in the IPC mode host: it would change the host's value");
        foreach (var problem in LimitValidation.Problems(
            task.Resources?.Limits?.MemoryBytes ?? 0, own.MemorySwap, own.MemorySwappiness, own.CpuShares))
            found.Add(problem.Where, problem.Message);
        found.When(
            own.CpusetCpus is { Length: > 0 } set
                && LimitValidation.HighestOf(set) is null, nameof(own.CpusetCpus), $"Invalid value {own.CpusetCpus} for cpuset cpus");
        found.Add(LimitValidation.RealtimeProblems(own.CpuRealtimePeriod ?? 0, own.CpuRealtimeRuntime ?? 0));
        foreach (var problem in own.BlockIo is { } limits ? IoLimitValidation.Problems(limits.ToHostConfig()) : [])
            found.Add(nameof(own.BlockIo), problem.Message);
        found.When(own is { PidOf: not null, PidMode.Length: > 0 }, nameof(own.PidMode), $"the tasks have the namespace of {own.PidOf}");
        found.When(own is { IpcOf: not null, IpcMode.Length: > 0 }, nameof(own.IpcMode), $"the tasks have the namespace of {own.IpcOf}");
        return found.Problems;
    }

    private static void Mode(ProblemCollector found, string where, string? mode, params ReadOnlySpan<string> known)
    {
        if (!string.IsNullOrEmpty(mode) && !known.Contains(mode))
            found.Add(where, $"'{mode}' does not work in a service, because its containers can run on any host: use {string.Join(", ", known.ToArray())}");
    }
}
