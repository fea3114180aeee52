using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Compose;

/// <summary>One service of a <see cref="RecoveredFile"/>, in the order in which people write the keys.</summary>
internal sealed class RecoveredService(ServiceSpec service, RecoveredFile file)
{
    private const decimal Billion = 1_000_000_000;

    private readonly TaskSpec task = service.TaskTemplate;
    private readonly ContainerSpec container = service.TaskTemplate.ContainerSpec ?? new();
    private readonly RecoveredRules rules = new(service, file);

    internal YamlMap Write()
    {
        var own = container.Orch ?? new();
        return new YamlMap()
            .Add("image", RecoveredFile.ImageOf(service))
            .Add("entrypoint", container.Command).Add("command", container.Args)
            .Add("environment", YamlMap.Variables(container.Env))
            .Add("ports", YamlMap.List((service.EndpointSpec?.Ports ?? []).SelectMany(ListAddresses, Port)))
            .Add("networks", Networks()).Add("network_mode", Mode())
            .Add("volumes", YamlMap.List(container.Mounts.InContainer().Where(m => !HasOptions(m)).Select(Mount)))
            .Add("tmpfs", container.Mounts.Where(HasOptions).Select(Tmpfs))
            .Add("configs", YamlMap.List(container.Configs.Select(c => Reference(file.Config(c.ConfigName), c.File, "/"))))
            .Add("secrets", YamlMap.List(container.Secrets.Select(s => Reference(file.Secret(s.SecretName), s.File, ""))))
            .Add("depends_on", DependsOn())
            .Add("healthcheck", Health(container.Healthcheck))
            .Add("user", container.User).Add("group_add", container.Groups).Add("working_dir", container.Dir)
                .Add("hostname", container.Hostname)
            .Add("init", container.Init is { } init ? new ScalarNode(default, init ? "true" : "false", ScalarForm.Plain) : null)
            .Add("tty", container.Tty).Add("stdin_open", container.OpenStdin).Add("read_only", container.ReadOnly)
                .Add("privileged", own.Privileged)
            .Add("stop_signal", container.StopSignal).Add("stop_grace_period", container.StopGracePeriod)
            .Add("post_start", Hooks(container.Hooks?.PostStart)).Add("pre_stop", Hooks(container.Hooks?.PreStop))
            .Add("cap_add", container.CapabilityAdd).Add("cap_drop", container.CapabilityDrop)
            .Add("security_opt", Security()).Add("userns_mode", container.Privileges?.UserNamespace)
            .Add("sysctls", container.Sysctls)
            .Add("ulimits", container.Ulimits.Aggregate(new YamlMap(), (map, u) => map.Add(
                u.Name, new YamlMap().Add("soft", YamlMap.Number(u.Soft)).Add("hard", YamlMap.Number(u.Hard)).Node)))
            .Add("extra_hosts", container.Hosts.SelectMany(Host))
            .Add("dns", container.DnsConfig?.Nameservers).Add("dns_search", container.DnsConfig?.Search)
                .Add("dns_opt", container.DnsConfig?.Options)
            .Add("devices", own.Devices.Select(device => device.Format()))
                .Add("device_cgroup_rules", own.DeviceCgroupRules)
            .Add("shm_size", own.ShmSize).Add("ipc", Joined(own.IpcOf) ?? own.IpcMode).Add("pid", Joined(own.PidOf) ?? own.PidMode)
                .Add("uts", own.UtsMode).Add("cgroup", own.CgroupnsMode)
            .Add("cpu_rt_period", own.CpuRealtimePeriod ?? 0).Add("cpu_rt_runtime", own.CpuRealtimeRuntime ?? 0)
            .Add("blkio_config", BlockIo(own.BlockIo ?? new()))
            .Add("cpuset", own.CpusetCpus).Add("cpu_shares", own.CpuShares).Add("memswap_limit", own.MemorySwap)
            .Add("mem_swappiness", own.MemorySwappiness is { } swappiness ? YamlMap.Number(swappiness) : null)
                .Add("oom_kill_disable", own.OomKillDisable)
            .Add("oom_score_adj", container.OomScoreAdj)
            .Add("logging", new YamlMap().Add("driver", task.LogDriver?.Name).Add("options", task.LogDriver?.Options))
            .Add("labels", RecoveredFile.Own(container.Labels))
            .Add("restart", rules.ShortPolicy)
            .Add("deploy", Deploy())
            .Add("x-orch", new YamlMap()
                .Add("routes", YamlMap.List((service.Orch?.Routes ?? []).Select(r => RecoveredSettings.Route(r, file))))
                .Add(CanaryOptions.Table, service, file).Add("readiness", Health(own.Readiness))
                .Add(ScheduleOptions.Table, service, file).Add(AutoscaleOptions.Table, service, file)
                .Add("placement", new YamlMap().Add("with", own.Placement?.With).Add("apart", own.Placement?.Apart))
                .Add("allow", service.Orch?.Allow.Select(file.Service))
                .Add("priority", service.Orch is { Priority: not ServicePriority.Normal and var priority } ? priority.ToWireName() : null)
                .Add("run", Run())
                .Add("timeout", service.Orch?.Timeout > TimeSpan.Zero ? service.Orch.Timeout : null)
                .Add("addresses", service.Orch?.StableAddresses == true ? KeptAddresses.Stable : null));
    }

    private string? Run() => service.Orch switch
    {
        { RunsBeforeDeploy: true } => ComposeNames.BeforeDeploy,
        { RunsAtEveryDeploy: true } => ComposeNames.EveryDeploy,
        { RunsAtEveryDeploy: false } => ComposeNames.OnChange,
        _ => null,
    };

    private YamlMap Deploy()
    {
        var deploy = ClusterKeys();
        var labels = rules.ListLabels(isSingleContainer: deploy.IsEmpty);
        return deploy.Add("labels", labels)
            .Add("resources", new YamlMap().Add("limits", Amounts(task.Resources?.Limits)).Add("reservations", Reservations()));
    }

    private YamlMap ClusterKeys()
    {
        var (mode, placement) = (service.Mode, task.Placement ?? new());
        var replicas = mode.ReplicatedJob?.TotalCompletions ?? mode.Replicated?.Replicas;
        return new YamlMap()
            .Add("mode", mode switch { { Global: not null } =>
                "global", { GlobalJob: not null } => "global-job", { ReplicatedJob: not null } => "replicated-job", _ => null })
            .Add("replicas", replicas is null or 1 ? null : YamlMap.Number(replicas.Value))
            .Add("endpoint_mode", service.EndpointSpec?.Mode is "dnsrr" ? "dnsrr" : null)
            .Add("placement", new YamlMap().Add("constraints", placement.Constraints)
                .Add("preferences",
                    YamlMap.List(placement.Preferences.Select(p => new YamlMap().Add("spread", p.Spread?.SpreadDescriptor).Node)))
                .Add("max_replicas_per_node", placement.MaxReplicas))
            .Add("restart_policy", Restart())
            .Add("update_config", Update(service.UpdateConfig)).Add("rollback_config", Update(service.RollbackConfig));
    }

    private YamlMap Reservations() => Amounts(task.Resources?.Reservations)
        .Add("generic_resources", YamlMap.List((task.Resources?.Reservations?.GenericResources ?? []).Select(Resource)))
        .Add("devices", YamlMap.List((task.ContainerSpec?.Orch?.DeviceRequests ?? []).Select(Request)));

    private static ComposeNode Resource(GenericResource resource) => (resource.DiscreteResourceSpec is { } discrete
        ? new YamlMap().Add("discrete_resource_spec", new YamlMap().Add("kind", discrete.Kind).Add("value", discrete.Value))
        : new YamlMap().Add("named_resource_spec", new YamlMap().Add("kind", resource.Kind).Add("value", resource.ValueText))).Node;

    /// <summary>A stack file has no alternatives of capabilities, so it gets the first.</summary>
    private static ComposeNode Request(DeviceRequest request) => new YamlMap().Add("driver", request.Driver)
        .Add("count", request.DeviceIds.Count > 0 || request.Count == DeviceRequest.All ? null : YamlMap.Number(request.Count))
        .Add("device_ids", request.DeviceIds).Add("capabilities", request.Capabilities is [var first, ..] ? first : null).Node;

    private YamlMap Restart() => rules.LongPolicy is not { } policy ? new() : new YamlMap()
        .Add("condition",
            policy.Condition switch { RestartCondition.None => "none", RestartCondition.OnFailure => "on-failure", _ => "any" })
        .Add("delay", policy.Delay).Add("max_attempts", policy.MaxAttempts ?? 0).Add("window", policy.Window);

    private static YamlMap Update(UpdateConfig? update) => update is null ? new() : new YamlMap()
        .Add("parallelism", YamlMap.Number(update.Parallelism)).AddSet("delay", update.Delay).Add("order", update.Order)
        .Add("failure_action", update.FailureAction).AddSet("monitor", update.Monitor)
        .Add("max_failure_ratio", (decimal)update.MaxFailureRatio);

    private static YamlMap Amounts(ResourceAmounts? amounts) => new YamlMap()
        .Add("cpus",
            amounts is { NanoCpus: > 0 } ? (amounts.NanoCpus / Billion).ToString("0.#########", CultureInfo.InvariantCulture) : null)
        .Add("memory", Bytes(amounts?.MemoryBytes ?? 0)).Add("pids", amounts?.Pids ?? 0);

    private static YamlMap BlockIo(BlockIoLimits limits) => new YamlMap().Add("weight", limits.Weight)
        .Add("weight_device", YamlMap.List(
            limits.DeviceWeights.Select(device => new YamlMap().Add("path", device.Path).Add("weight", device.Weight).Node)))
        .Add("device_read_bps", Rates(limits.ReadBps)).Add("device_write_bps", Rates(limits.WriteBps))
        .Add("device_read_iops", Rates(limits.ReadIops)).Add("device_write_iops", Rates(limits.WriteIops));

    private static SequenceNode Rates(IEnumerable<ThrottleDevice> devices) =>
        YamlMap.List(devices.Select(device => new YamlMap().Add("path", device.Path).Add("rate", device.Rate).Node));

    private static string? Bytes(long bytes) => bytes switch
    {
        0 => null,
        _ when bytes % (1 << 30) == 0 => $"{bytes >> 30}G",
        _ when bytes % (1 << 20) == 0 => $"{bytes >> 20}M",
        _ => $"{bytes}",
    };

    /// <summary>A port needs one entry for each of these. A database's port is open to all only with both wildcards.</summary>
    private static IEnumerable<string?> ListAddresses(PortConfig port) => port.Allow switch
    {
        [] when AllowedClients.NeedsAddressToOpen(port) => ["0.0.0.0", "::"],
        [var family] when AllowedClients.HasOneFamily(port) => [family == AllowedClients.AllIpv4 ? "0.0.0.0" : "::"],
        _ => [port.HostIp],
    };

    private static ComposeNode Port(PortConfig port, string? address)
    {
        var protocol = port.Protocol == "tcp" ? "" : $"/{port.Protocol}";
        var number = port.PublishedPort == 0 ? null : $"{port.PublishedPort}";
        var published = !string.IsNullOrEmpty(address) ? $"{NetworkFamilies.BeforePort(address)}:{number}:"
            : number is null ? "" : $"{number}:";
        var allow = AllowedClients.IsStated(port) ? port.Allow : [];
        return port.PublishMode != "host" && port.Name is null && allow.Count == 0
            ? YamlMap.Text($"{published}{port.TargetPort}{protocol}")
            : new YamlMap().Add("name", port.Name).Add("target", port.TargetPort)
                .Add("published", number).Add("host_ip", address).Add("protocol", port.Protocol).Add("mode", port.PublishMode)
                .Add("x-orch", new YamlMap().Add("allow", allow)).Node;
    }

    private bool HasMode => task.Networks is [{ Target: "host" or "none", Aliases.Count: 0 }];

    private string? Mode() => Joined(container.Orch?.NetworkOf) ?? (HasMode ? task.Networks[0].Target : null);

    private string? Joined(string? owner) => owner is null ? null : $"service:{file.Service(owner)}";

    /// <summary>Null if the service has the stack's network alone, which it also gets without the key.</summary>
    private ComposeNode? Networks()
    {
        if (HasMode)
            return null;
        var name = file.Key(service.Name);
        var attached = task.Networks
            .Select(n => (Key: file.Network(n.Target), Aliases: n.Aliases.Where(a => a != name).ToList(), n.DriverOpts)).ToList();
        return attached is [{ Key: "default", Aliases.Count: 0, DriverOpts.Count: 0 }] ? null
            : attached.TrueForAll(a => a.Aliases.Count + a.DriverOpts.Count == 0) ? YamlMap.List(attached.Select(a => YamlMap.Text(a.Key)))
            : attached.Aggregate(new YamlMap(),
                (map, a) => map.Add(a.Key, new YamlMap().Add("aliases", a.Aliases)
                    .Add("ipv4_address", a.DriverOpts.GetValueOrDefault(KeptAddresses.FixedOption))
                    .Add("ipv6_address", a.DriverOpts.GetValueOrDefault(KeptAddresses.FixedOption6))
                    .Add("mac_address", a.DriverOpts.GetValueOrDefault(FixedMac.Option))
                    .Add("driver_opts", a.DriverOpts.Where(o => !KeptAddresses.IsFixedOption(o.Key)).ToDictionary(StringComparer.Ordinal))
                    .Node)).Node;
    }

    private ComposeNode Mount(Mount mount)
    {
        if (PathMounts.IsMadeByDeploy(mount))
            return RecoveredPath.Write(mount, file);
        var isNamed = mount is { Type: "volume" or ClusterMounts.Type, Source.Length: > 0 } && ClusterMounts.GroupOf(mount.Source) is null;
        var source = isNamed ? file.Volume(mount) : mount.Source;
        var (bind, volume, memory) = (mount.BindOptions, mount.VolumeOptions, mount.TmpfsOptions);
        var isPlain = mount.Type == "volume" && source is not null && volume is not { NoCopy: true } and not { Subpath.Length: > 0 }
            && mount.Consistency is null && !PathMounts.IsShared(mount)
            && !source.Contains(':', StringComparison.Ordinal) && !mount.Target.Contains(':', StringComparison.Ordinal);
        if (isPlain)
            return YamlMap.Text($"{source}:{mount.Target}{(mount.ReadOnly ? ":ro" : "")}");
        return new YamlMap().Add("type", mount.Type).Add("source", source).Add("target", mount.Target).Add("read_only", mount.ReadOnly)
            .Add("consistency", mount.Consistency).Add(ComposeNames.Extension, new YamlMap().Add("shared", IsShared(mount)))
            .Add("bind", new YamlMap().Add("propagation", bind?.Propagation).Add("create_host_path", bind?.CreateMountpoint == true)
                .Add("recursive", BindRecursion.WordOf(bind)))
            .Add("volume", new YamlMap().Add("nocopy", volume?.NoCopy == true).Add("subpath", volume?.Subpath))
            .Add("tmpfs",
                new YamlMap().Add("size", memory?.SizeBytes ?? 0).Add("mode", memory is { Mode: > 0 } ? Octal(memory.Mode) : null)).Node;
    }

    private bool IsShared(Mount mount) => NodePaths.WritesData(mount)
        ? PlacementGroup.List(service.TaskTemplate).Any(group => group.HasSharedPaths)
        : PathMounts.IsShared(mount);

    /// <summary>Only the key <c>tmpfs</c> takes other options than size and mode.</summary>
    private static bool HasOptions(Mount mount) => mount.TmpfsOptions is { Options.Count: > 0 };

    private static string Tmpfs(Mount mount)
    {
        var memory = mount.TmpfsOptions!;
        return $"{mount.Target}:{string.Join(',', new[]
        {
            mount.ReadOnly ? "ro" : "", memory.SizeBytes > 0 ? $"size={memory.SizeBytes}" : "", memory.Mode > 0 ? $"mode={Octal(memory.Mode)}" : "",
        }.Where(o => o.Length > 0).Concat(memory.Options.Select(o => string.Join('=', o))))}";
    }

    private static ComposeNode Reference(string key, ReferenceFile? target, string usual) =>
        target is null || (target is { Uid: "0", Gid: "0", Mode: 0x124 } && target.Name == usual + key)
            ? YamlMap.Text(key)
            : new YamlMap().Add("source", key).Add("target", target.Name).Add("uid", target.Uid).Add("gid", target.Gid)
                .Add("mode", Octal(target.Mode)).Node;

    private static string Octal(uint mode) => "0" + Convert.ToString(mode, 8);

    private YamlMap DependsOn() =>
        (service.Orch?.DependsOn ?? []).Aggregate(new YamlMap(), (map, d) => map.Add(file.Key(d.Service), new YamlMap()
        .Add("condition", d.Condition switch
        {
            DependencyCondition.Healthy => "service_healthy",
            DependencyCondition.Completed => "service_completed_successfully",
            _ => "service_started",
        })
        .Add("restart", d.Restart).Add("required", d.Optional ? new ScalarNode(default, "false", ScalarForm.Plain) : null).Node));

    private static YamlMap Health(HealthConfig? check) => check is null ? new() : new YamlMap()
        .Add("test", check.Test).AddSet("interval", check.Interval).AddSet("timeout", check.Timeout).Add("retries", check.Retries)
        .AddSet("start_period", check.StartPeriod).AddSet("start_interval", check.StartInterval);

    private static SequenceNode Hooks(IReadOnlyList<LifecycleHook>? hooks) => YamlMap.List((hooks ?? []).Select(h => new YamlMap()
        .Add("command", h.Command).Add("user", h.User).Add("privileged", h.Privileged).Add("working_dir", h.Dir)
            .Add("environment", h.Env).Node));

    private IEnumerable<string> Security()
    {
        if (container.Privileges?.NoNewPrivileges == true)
            yield return "no-new-privileges:true";
        if (container.Privileges?.Seccomp?.Mode == "unconfined")
            yield return "seccomp:unconfined";
        if (AppArmorModes.ProfileOf(container.Privileges) is { } profile)
            yield return "apparmor:" + profile;
    }

    /// <summary>From <c>IP NAME…</c> to <c>NAME=IP</c>.</summary>
    private static IEnumerable<string> Host(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var address, .. var names]
        ? names.Select(name => $"{name}={address}")
        : [];
}
