using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>
/// Finds the location in a stack file from which a field of the spec was made, so that a problem in the spec is reported where the user can
/// fix it.
/// </summary>
internal sealed class SpecLocator(ComposeFile file, string stack)
{
    /// <summary>
    /// The fields of a service's spec and the keys that set them, more specific fields first. Of several keys, the first that the service
    /// has is used.
    /// </summary>
    private static readonly (string Member, string[] Keys)[] ServiceKeys =
    [
        ("TaskTemplate.ContainerSpec.Image", ["image", "build"]),
        ("TaskTemplate.ContainerSpec.Env", ["environment", "env_file"]),
        ("TaskTemplate.ContainerSpec.Command", ["entrypoint"]),
        ("TaskTemplate.ContainerSpec.Args", ["command"]),
        ("TaskTemplate.ContainerSpec.Dir", ["working_dir"]),
        ("TaskTemplate.ContainerSpec.Hostname", ["hostname"]),
        ("TaskTemplate.ContainerSpec.StopGracePeriod", ["stop_grace_period"]),
        ("TaskTemplate.ContainerSpec.StopSignal", ["stop_signal"]),
        ("TaskTemplate.ContainerSpec.Healthcheck", ["healthcheck"]),
        ("TaskTemplate.ContainerSpec.Privileges.UserNamespace", ["userns_mode"]),
        ("TaskTemplate.ContainerSpec.Privileges", ["security_opt"]),
        ("TaskTemplate.ContainerSpec.Secrets", ["secrets"]),
        ("TaskTemplate.ContainerSpec.Configs", ["configs"]),
        ("TaskTemplate.ContainerSpec.Hooks.PostStart", ["post_start"]),
        ("TaskTemplate.ContainerSpec.Hooks.PreStop", ["pre_stop"]),
        ("TaskTemplate.ContainerSpec.CapabilityAdd", ["cap_add"]),
        ("TaskTemplate.ContainerSpec.CapabilityDrop", ["cap_drop"]),
        ("TaskTemplate.ContainerSpec.Ulimits", ["ulimits"]),
        ("TaskTemplate.ContainerSpec.Sysctls", ["sysctls"]),
        ("TaskTemplate.ContainerSpec.OomScoreAdj", ["oom_score_adj"]),
        ("TaskTemplate.ContainerSpec.Hosts", ["extra_hosts"]),
        ("TaskTemplate.ContainerSpec.DNSConfig", ["dns"]),
        ("TaskTemplate.ContainerSpec.Mounts", ["volumes", "tmpfs", "use_api_socket"]),
        ("TaskTemplate.ContainerSpec.Orch.Devices", ["devices"]),
        ("TaskTemplate.ContainerSpec.Orch.DeviceCgroupRules", ["device_cgroup_rules"]),
        ("TaskTemplate.ContainerSpec.Orch.CpusetCpus", ["cpuset"]),
        ("TaskTemplate.ContainerSpec.Orch.CpuShares", ["cpu_shares"]),
        ("TaskTemplate.ContainerSpec.Orch.CpuRealtimePeriod", ["cpu_rt_period"]),
        ("TaskTemplate.ContainerSpec.Orch.CpuRealtimeRuntime", ["cpu_rt_runtime"]),
        ("TaskTemplate.ContainerSpec.Orch.BlockIo", ["blkio_config"]),
        ("TaskTemplate.ContainerSpec.Orch.PidOf", ["pid"]),
        ("TaskTemplate.ContainerSpec.Orch.IpcOf", ["ipc"]),
        ("TaskTemplate.ContainerSpec.Orch.MemorySwappiness", ["mem_swappiness"]),
        ("TaskTemplate.ContainerSpec.Orch.DeviceRequests", ["deploy.resources.reservations.devices", "gpus"]),
        ("TaskTemplate.ContainerSpec.Orch.MemorySwap", ["memswap_limit"]),
        ("TaskTemplate.ContainerSpec.Orch.Readiness.Test", ["x-orch.readiness.test"]),
        ("TaskTemplate.ContainerSpec.Orch.Readiness", ["x-orch.readiness"]),
        ("TaskTemplate.ContainerSpec.Orch.Placement.With", ["x-orch.placement.with"]),
        ("TaskTemplate.ContainerSpec.Orch.Placement.Apart", ["x-orch.placement.apart"]),
        ("TaskTemplate.ContainerSpec.Orch.Placement", ["x-orch.placement"]),
        ("TaskTemplate.LogDriver", ["logging"]),
        ("TaskTemplate.Resources.Limits.NanoCPUs", ["deploy.resources.limits.cpus", "cpus"]),
        ("TaskTemplate.Resources.Limits.MemoryBytes", ["deploy.resources.limits.memory", "mem_limit"]),
        ("TaskTemplate.Resources.Limits.Pids", ["deploy.resources.limits.pids", "pids_limit"]),
        ("TaskTemplate.Resources.Reservations.NanoCPUs", ["deploy.resources.reservations.cpus"]),
        ("TaskTemplate.Resources.Reservations.MemoryBytes", ["deploy.resources.reservations.memory", "mem_reservation"]),
        ("TaskTemplate.Resources", ["deploy.resources"]),
        ("TaskTemplate.RestartPolicy", ["deploy.restart_policy", "restart"]),
        ("TaskTemplate.Placement.Constraints", ["deploy.placement.constraints"]),
        ("TaskTemplate.Placement", ["deploy.placement", "platform"]),
        ("TaskTemplate.Networks", ["networks", "network_mode"]),
        ("Mode.Replicated", ["deploy.replicas", "scale", "deploy.mode"]),
        ("Mode.ReplicatedJob", ["deploy.replicas", "scale", "deploy.mode"]),
        ("Mode", ["deploy.mode"]),
        ("UpdateConfig", ["deploy.update_config"]),
        ("RollbackConfig", ["deploy.rollback_config"]),
        ("EndpointSpec.Mode", ["deploy.endpoint_mode"]),
        ("EndpointSpec.Ports", ["ports"]),
        ("Orch.DependsOn", ["depends_on"]),
        ("Orch.Routes", ["x-orch.routes", "deploy.labels", "labels"]),
        .. Locate(CanaryOptions.Table), .. Locate(ScheduleOptions.Table), .. Locate(AutoscaleOptions.Table),
        ("Orch.RunsBeforeDeploy", ["x-orch.run"]),
        ("Orch.RunsAtEveryDeploy", ["x-orch.run"]),
        ("Orch.Allow", ["x-orch.allow"]),
        ("Orch.Priority", ["x-orch.priority"]),
        ("Orch.Timeout", ["x-orch.timeout"]),
        ("Orch.StableAddresses", ["x-orch.addresses"]),
        ("Labels", ["deploy.labels"]),
    ];

    private static readonly (string Member, string[] Keys)[] NetworkKeys =
    [
        ("Name", ["name"]),
        ("Driver", ["driver"]),
        ("Options", ["driver_opts"]),
        ("EnableIPv4", ["enable_ipv4"]),
        ("EnableIPv6", ["enable_ipv6"]),
        ("IPAM", ["ipam.config", "ipam"]),
    ];

    private static readonly (string Member, string[] Keys)[] PayloadKeys =
    [
        ("Name", ["name"]),
        ("Data", ["file", "environment", "content"]),
        ("Templating", ["template_driver"]),
    ];

    private static readonly (string Member, string[] Keys)[] VolumeKeys =
    [
        ("Name", ["name"]),
        ("Driver", ["driver"]),
        ("ClusterVolumeSpec.AccessMode", ["x-cluster-spec.access_mode"]),
        ("ClusterVolumeSpec.AccessibilityRequirements", ["x-cluster-spec.accessibility_requirements"]),
        ("ClusterVolumeSpec.CapacityRange", ["x-cluster-spec.capacity_range"]),
        ("ClusterVolumeSpec.Secrets", ["x-cluster-spec.secrets"]),
    ];

    /// <summary>The keys of the file's objects, by <c>SECTION.NAME</c> as problems begin.</summary>
    private readonly ILookup<string, string> keys = file.Services.Select(s => ($"services.{StackConversion.NameOf(s, stack)}", Key: s.Name))
        .Concat(file.Networks.Select(n => ($"networks.{StackConversion.Name(n, stack)}", n.Key)))
        .Concat(file.Secrets.Select(s => ($"secrets.{StackConversion.Name(s, stack)}", s.Key)))
        .Concat(file.Configs.Select(c => ($"configs.{StackConversion.Name(c, stack)}", c.Key)))
        .Concat(file.Volumes.Select(v => ($"volumes.{StackConversion.Name(v, stack)}", v.Key)))
        .ToLookup(o => o.Item1, o => o.Key, StringComparer.Ordinal);

    private readonly Dictionary<string, string> networks =
        file.Networks.ToDictionary(n => n.Key, n => StackConversion.Name(n, stack), StringComparer.Ordinal);

    /// <summary>
    /// Adds the location and the key of the file to the problem. Returns the problem unchanged if the file says nothing about its subject.
    /// </summary>
    /// <param name="problem">
    /// Its field begins with <c>services.NAME</c>, <c>networks.NAME</c>, <c>volumes.NAME</c>, <c>secrets.NAME</c> or <c>configs.NAME</c>.
    /// </param>
    internal Problem Locate(Problem problem) =>
        Find(problem) is { } found ? new Problem(found.At.ToString(), $"{found.Subject}: {problem.Message}") : problem;

    internal SpecLocation? Find(Problem problem)
    {
        var where = problem.Where;
        var section = where.Split('.', 2)[0];
        var members = section switch
        {
            "services" => ServiceKeys, "networks" => NetworkKeys, "volumes" => VolumeKeys, _ => PayloadKeys,
        };
        // A name may have dots, so the longest one counts.
        for (var end = where.Length; end > section.Length; end = where.LastIndexOf('.', end - 1))
        {
            foreach (var key in keys[where[..end]])
            {
                if ((file.Source.Find(section)?.Value as MappingNode)?.Find(key) is not { } entry)
                    continue;
                var member = end + 1 < where.Length ? where[(end + 1)..] : problem.Member ?? "";
                var paths = members.FirstOrDefault(m => Below(m.Member, member) is not null).Keys;
                return Within(entry, $"{section}.{key}", paths ?? [], problem.Item);
            }
        }

        return null;
    }

    /// <summary>A mapping follows its keys, because the first row that fits counts.</summary>
    private static IEnumerable<(string Member, string[] Keys)> Locate<T>(ServiceSetting<T> table)
        where T : class =>
    [
        .. table.Keys.Skip(1).Reverse()
            .Select(key => ($"{table.Path}.{table.MemberOf(key)}", new[] { $"x-orch.{key.Name}", $"x-orch.{key.Parent}" })),
        (table.Path, [$"x-orch.{table.Name}"]),
    ];

    /// <summary>The rest of the second path after the first; null if the second is not inside the first.</summary>
    private static string? Below(string path, string fullPath) =>
        fullPath == path ? "" : fullPath.StartsWith(path + ".", StringComparison.Ordinal) ? fullPath[(path.Length + 1)..] : null;

    private SpecLocation Within(MappingEntry entry, string subject, string[] paths, string? item)
    {
        foreach (var path in paths)
        {
            var found = entry;
            foreach (var key in path.Split('.'))
                found = (found?.Value as MappingNode)?.Find(key);
            if (found is not null)
                return new SpecLocation(Named(found.Value, item) ?? found.At, $"{subject}.{path}", found);
        }

        return new SpecLocation(entry.At, subject, null);
    }

    /// <summary>The location of the <see cref="Problem.Item"/> in the value.</summary>
    private SourceLocation? Named(ComposeNode value, string? item) => (value, item) switch
    {
        (SequenceNode list, not null) => list.Items.FirstOrDefault(one => IsItem(one, item))?.At,
        (MappingNode map, not null) => map.Entries.FirstOrDefault(entry => IsItem(entry.Key, item))?.At,
        _ => null,
    };

    /// <summary>A mount is named by its target.</summary>
    private bool IsItem(ComposeNode node, string item) => RouteParser.Address(node) == item || ComposeMerge.VolumeIdentity(node) == item
        || (node is ScalarNode { Text: var text } && (IsItem(text, item) || text.Split('=')[0] == item));

    private bool IsItem(string text, string item) => text == item || networks.GetValueOrDefault(text) == item;
}

/// <summary>The location in a stack file that a problem of a converted spec refers to.</summary>
/// <param name="At">The location of the key, or of an item in its list.</param>
/// <param name="Subject">The path of the key, as in <c>services.web.logging</c>.</param>
/// <param name="Entry">The key with its value; null if the file has no such key.</param>
internal sealed record SpecLocation(SourceLocation At, string Subject, MappingEntry? Entry);
