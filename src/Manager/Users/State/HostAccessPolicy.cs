using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.Users.State;

/// <summary>Finds the settings of a task that weaken the isolation of its container. Each rule lists the values that do not.</summary>
internal static class HostAccessPolicy
{
    private const string Container = "TaskTemplate.ContainerSpec";

    /// <summary>The others let a program take the host's processors: <c>rtprio</c>, <c>rttime</c> and <c>nice</c>.</summary>
    private static readonly string[] PlainLimits =
        ["as", "core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nofile", "nproc", "rss", "sigpending", "stack"];

    /// <summary>A spec without a driver gets the daemon's, which may be one that connects to the address in an option.</summary>
    private static readonly string[] PlainLogOptions =
        ["mode", "max-buffer-size", "max-size", "max-file", "compress", "labels", "labels-regex", "env", "env-regex", "tag"];

    internal static IEnumerable<Problem> Check(UserSpec user, TaskSpec task) =>
        from need in Needs(task, task.ContainerSpec ?? new())
        let refusal = UserGrants.Refuse(user, need.Subject, need.Grant)
        where refusal is not null
        select new Problem(need.Where, refusal);

    private static IEnumerable<(string Where, string Subject, string Grant)> Needs(TaskSpec task, ContainerSpec container)
    {
        var (own, privileges) = (container.Orch ?? new(), container.Privileges ?? new());
        var capabilities = container.CapabilityAdd.Select(CapabilityNames.FullName);
        foreach (var name in capabilities.Except(CapabilityNames.Default, StringComparer.Ordinal))
            yield return ($"{Container}.CapabilityAdd", $"the capability {name}", $"{UserGrants.Capability}:{name}");
        foreach (var name in container.Sysctls.Keys)
            yield return ($"{Container}.Sysctls", $"the sysctl {name}", $"{UserGrants.Sysctl}:{name}");
        foreach (var device in own.Devices)
        {
            yield return ($"{Container}.Orch.Devices", $"the device {device.PathOnHost}", CdiName.Parse(device.PathOnHost) is not null
                ? $"{UserGrants.Resource}:{device.PathOnHost}"
                : $"{UserGrants.Device}:{device.PathOnHost}");
        }

        foreach (var kind in ResourceDemand.From(task).Select(demand => demand.Kind).Distinct(StringComparer.Ordinal))
            yield return ("TaskTemplate.Resources.Reservations", $"the resource {kind}", $"{UserGrants.Resource}:{kind}");
        foreach (var limit in container.Ulimits.Where(limit => !PlainLimits.Contains(limit.Name, StringComparer.Ordinal)))
            yield return ($"{Container}.Ulimits", $"the limit {limit.Name}", UserGrants.HostResources);
        if (container.OomScoreAdj < 0)
            yield return ($"{Container}.OomScoreAdj", "a negative score", UserGrants.HostResources);

        (string Member, string? Mode)[] namespaces =
            [("IpcMode", own.IpcMode), ("PidMode", own.PidMode), ("UTSMode", own.UtsMode), ("CgroupnsMode", own.CgroupnsMode)];
        foreach (var (member, mode) in namespaces.Where(one => one.Mode is not (null or "" or "private" or "shareable" or "none")))
            yield return ($"{Container}.Orch.{member}", $"the mode {mode}", UserGrants.HostNamespaces);
        if (privileges.UserNamespace is not (null or "" or "remap"))
            yield return ($"{Container}.Privileges.UserNamespace", $"the mode {privileges.UserNamespace}", UserGrants.HostNamespaces);
        if (privileges.Seccomp?.Mode is not (null or "" or "default") and var seccomp)
            yield return ($"{Container}.Privileges.Seccomp", $"the mode {seccomp}", UserGrants.SecurityOptions);
        if (privileges.AppArmor?.Mode is not (null or "" or "default") and var profile)
            yield return ($"{Container}.Privileges.AppArmor", $"the mode {profile}", UserGrants.SecurityOptions);
        if (task.Runtime is not (null or "" or "container"))
            yield return ("TaskTemplate.Runtime", $"the runtime {task.Runtime}", UserGrants.Privileged);

        if (task.LogDriver is { } log && (log.Name is not ("" or LogOptions.JsonFile or LogOptions.Local or LogOptions.None)
            || log.Options.Keys.Except(PlainLogOptions, StringComparer.Ordinal).Any()))
        {
            yield return ("TaskTemplate.LogDriver", "a log that is sent elsewhere",
                $"{UserGrants.LogDriver}:{(log.Name.Length > 0 ? log.Name : "default")}");
        }
    }
}
