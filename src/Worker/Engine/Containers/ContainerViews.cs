using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.AppArmor;
using Orchestrator.Worker.Engine.Containers.Health;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Containers as the Engine API shows them.</summary>
internal static class ContainerViews
{
    internal static ContainerSummary Summary(ContainerSnapshot snapshot, DateTimeOffset now, VolumeStore volumes)
    {
        var (container, state) = (snapshot.Container, snapshot.State);
        return new ContainerSummary
        {
            Id = container.Id,
            Names = ["/" + container.Name],
            Image = container.Config.Image,
            ImageId = container.ImageId,
            Command = string.Join(
                ' ', Arguments(container.Config).Select((word, defaultEndpoint) => defaultEndpoint > 0 && word.Contains(' ') ? $"'{word}'" : word)),
            Created = container.Created.ToUnixTimeSeconds(),
            Ports = Ports(snapshot),
            Labels = container.Config.Labels,
            State = RunState(state),
            Status = StatusText.Format(state.Status, state.ExitCode, state.StartedAt, state.FinishedAt, now)
                + StatusSuffix(snapshot, volumes),
            HostConfig = new HostConfigSummary
            {
                NetworkMode = Mode(container), Annotations = container.HostConfig.Annotations is { Count: > 0 } given ? given : null,
            },
            NetworkSettings = new NetworkSettingsSummary { Networks = Networks(snapshot) },
            Mounts = Mounts(container),
        };
    }

    /// <summary>A frozen container stays "running" for scripts. Its last health check says nothing about it.</summary>
    private static string StatusSuffix(ContainerSnapshot snapshot, VolumeStore volumes) => snapshot switch
    {
        { IsPaused: true } => " (Paused)",
        { State.Status: not ContainerStatus.Running } => "",
        _ when volumes.IsAnyFrozen(snapshot.Container.Volumes.Select(mount => mount.Name)) => " (Frozen)",
        _ => HealthPlan.Suffix(snapshot.State.Health),
    };

    /// <summary>Only the plugin knows where its volume is.</summary>
    internal static MountPoint WithVolumePath(MountPoint mount, VolumeStore volumes) =>
        mount.Name is { } name && volumes.Find(name) is { Volume.IsLocal: false } volume
            ? mount with { Driver = volume.Volume.Driver, Source = volume.Mountpoint }
            : mount;

    /// <summary>As in Docker, mounts of <c>--tmpfs</c> are left out; they appear in <c>HostConfig</c> only.</summary>
    private static IReadOnlyList<MountPoint> Mounts(StoredContainer container) =>
        [.. VolumePlan.Points(container).Where(m => m.Type != "tmpfs" || !container.HostConfig.Tmpfs.ContainsKey(m.Destination))];

    internal static ContainerInspect Inspect(ContainerSnapshot snapshot, ContainerDirectory directory, AppArmorHost appArmor)
    {
        var (container, state) = (snapshot.Container, snapshot.State);
        var arguments = Arguments(container.Config);
        var config = container.Config;
        var modes = NamespaceModes.From(container.HostConfig);
        return new ContainerInspect
        {
            Id = container.Id,
            Created = container.Created,
            Path = arguments.Count > 0 ? arguments[0] : "",
            Args = [.. arguments.Skip(1)],
            State = new ContainerStateReply
            {
                Status = RunState(state),
                Paused = snapshot.IsPaused,
                Running = state.Status is ContainerStatus.Running or ContainerStatus.Restarting,
                Restarting = state.Status == ContainerStatus.Restarting,
                OomKilled = state.OomKilled,
                Dead = state.Status == ContainerStatus.Dead,
                Pid = state.Pid,
                ExitCode = state.ExitCode,
                Error = state.Error,
                StartedAt = state.StartedAt ?? default,
                FinishedAt = state.FinishedAt ?? default,
                Health = state.Health,
            },
            Image = container.ImageId,
            ResolvConfPath = directory.File("resolv.conf"),
            HostnamePath = directory.File("hostname"),
            HostsPath = directory.File("hosts"),
            LogPath = LogPlan.ShownPath(directory, container),
            Name = "/" + container.Name,
            RestartCount = state.RestartCount,
            AppArmorProfile = appArmor.Describe(container.HostConfig, state.Pid),
            HostConfig = container.HostConfig with
            {
                ShmSize = SpecDefaults.ShmBytes(container.HostConfig.ShmSize),
                IpcMode = modes.Ipc,
                CgroupnsMode = modes.Cgroup,
                NetworkMode = Mode(container),
                LogConfig = container.HostConfig.LogConfig is { Type.Length: > 0 } log
                    ? log
                    : new LogConfig
                    {
                        Type = LogPlan.Driver, Config = container.HostConfig.LogConfig?.Config ?? new Dictionary<string, string>(),
                    },
                RestartPolicy = container.HostConfig.RestartPolicy ?? new ContainerRestartPolicy(),
                PidsLimit = container.HostConfig.PidsLimit is { } max ? Math.Max(max, 0) : null,
                MaskedPaths = container.HostConfig.MaskedPaths ?? (container.HostConfig.Privileged ? null : SpecDefaults.MaskedPaths),
                ReadonlyPaths = container.HostConfig.ReadonlyPaths ?? (container.HostConfig.Privileged ? null : SpecDefaults.ReadonlyPaths),
            },
            Mounts = Mounts(container),
            Config = config with
            {
                Hostname = string.IsNullOrEmpty(config.Hostname) ? container.Id[..12] : config.Hostname,
                MacAddress = MacAddressPlan.Requested(container),
            },
            NetworkSettings = Settings(snapshot),
        };
    }

    internal static ContainerRunState RunState(StoredState state) => state.Status switch
    {
        ContainerStatus.Created => ContainerRunState.Created,
        ContainerStatus.Running => state.Paused ? ContainerRunState.Paused : ContainerRunState.Running,
        ContainerStatus.Restarting => ContainerRunState.Restarting,
        ContainerStatus.Exited => ContainerRunState.Exited,
        ContainerStatus.Removing => ContainerRunState.Removing,
        ContainerStatus.Dead => ContainerRunState.Dead,
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    private static List<string> Arguments(ContainerConfig config) => [.. config.Entrypoint ?? [], .. config.Cmd ?? []];

    private static string Mode(StoredContainer container) => ContainerNetworkPlan.NameOf(container.HostConfig.NetworkMode);

    private static ContainerNetworkSettings Settings(ContainerSnapshot snapshot)
    {
        var networks = Networks(snapshot);
        // Older scripts read the endpoint on the default network from these fields.
        var defaultEndpoint = networks.GetValueOrDefault(ContainerNetworkPlan.DefaultNetwork);
        return new ContainerNetworkSettings
        {
            SandboxId = snapshot.State.Endpoints.Count > 0 ? snapshot.Id : "",
            SandboxKey = snapshot is { IsRunning: true, HasAddress: true } ? $"/proc/{snapshot.State.Pid}/ns/net" : "",
            Ports = PortMap(snapshot),
            EndpointId = defaultEndpoint?.EndpointId ?? "",
            Gateway = defaultEndpoint?.Gateway ?? "",
            IpAddress = defaultEndpoint?.IpAddress ?? "",
            IpPrefixLen = defaultEndpoint?.IpPrefixLen ?? 0,
            Ipv6Gateway = defaultEndpoint?.Ipv6Gateway ?? "",
            GlobalIpv6Address = defaultEndpoint?.GlobalIpv6Address ?? "",
            GlobalIpv6PrefixLen = defaultEndpoint?.GlobalIpv6PrefixLen ?? 0,
            MacAddress = defaultEndpoint?.MacAddress ?? "",
            Networks = networks,
        };
    }

    private static Dictionary<string, EndpointSettings> Networks(ContainerSnapshot snapshot)
    {
        var networks = new Dictionary<string, EndpointSettings>(StringComparer.Ordinal);
        if (snapshot.State.Endpoints.Count == 0)
        {
            // Not attached now: the networks it will join, without an address.
            if (!snapshot.Container.LeftMode)
                networks[Mode(snapshot.Container)] = new EndpointSettings();
            foreach (var (name, asked) in snapshot.Container.Networking?.EndpointsConfig ?? new Dictionary<string, EndpointSettings?>())
                networks[ContainerNetworkPlan.NameOf(name)] = asked ?? new EndpointSettings();
            return networks;
        }

        var running = snapshot.IsRunning;
        foreach (var endpoint in snapshot.State.Endpoints)
        {
            var asked = snapshot.Container.Networking?.EndpointsConfig
                .FirstOrDefault(e => e.Key == endpoint.NetworkId || ContainerNetworkPlan.NameOf(e.Key) == endpoint.NetworkName).Value;
            networks[endpoint.NetworkName] = new EndpointSettings
            {
                IpamConfig = asked?.IpamConfig,
                Links = asked?.Links ?? [],
                Aliases = asked?.Aliases ?? [],
                DriverOpts = (asked ?? new()).DriverOpts,
                GwPriority = asked?.GwPriority ?? 0,
                NetworkId = endpoint.NetworkId,
                EndpointId = running ? snapshot.Id : "",
                Gateway = running ? endpoint.Gateway : "",
                IpAddress = running ? endpoint.Address : "",
                IpPrefixLen = running ? endpoint.PrefixLength : 0,
                Ipv6Gateway = running ? endpoint.Gateway6 ?? "" : "",
                GlobalIpv6Address = running ? endpoint.Address6 ?? "" : "",
                GlobalIpv6PrefixLen = running ? endpoint.PrefixLength6 : 0,
                MacAddress = running ? endpoint.Mac : "",
                DnsNames = ContainerNetworkPlan.NamesOf(snapshot.Container.Name, snapshot.Id, snapshot.Container.Config.Hostname),
            };
        }

        return networks;
    }

    private static List<PortSummary> Ports(ContainerSnapshot snapshot)
    {
        if (!snapshot.IsRunning || !snapshot.HasAddress)
            return [];
        var published = ShownPorts.List(snapshot.Ports, snapshot.State.Endpoints)
            .Select(p => new PortSummary { Ip = p.HostIp, PrivatePort = p.ContainerPort, PublicPort = p.HostPort, Type = p.Protocol })
            .ToList();
        var listed = snapshot.Ports.Select(p => (p.ContainerPort, p.Protocol)).ToHashSet();
        foreach (var exposed in snapshot.Container.Config.ExposedPorts.Keys)
        {
            var parts = exposed.Split('/');
            if (int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var port) && listed.Add((port, parts[^1])))
                published.Add(new PortSummary { PrivatePort = port, Type = parts[^1] });
        }

        return published;
    }

    private static Dictionary<string, IReadOnlyList<PortBinding>?> PortMap(ContainerSnapshot snapshot)
    {
        var map = new Dictionary<string, IReadOnlyList<PortBinding>?>(StringComparer.Ordinal);
        if (!snapshot.IsRunning || !snapshot.HasAddress)
            return map;
        foreach (var exposed in snapshot.Container.Config.ExposedPorts.Keys)
            map[exposed] = null;
        foreach (var group in ShownPorts.List(snapshot.Ports, snapshot.State.Endpoints).GroupBy(p => $"{p.ContainerPort}/{p.Protocol}"))
        {
            map[group.Key] =
            [
                .. group.Select(p => new PortBinding
                {
                    HostIp = p.HostIp,
                    HostPort = p.HostPort == 0 ? "" : p.HostPort.ToString(CultureInfo.InvariantCulture),
                }),
            ];
        }

        return map;
    }
}
