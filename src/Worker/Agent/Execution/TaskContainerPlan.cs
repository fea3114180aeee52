using System.Globalization;
using System.Text;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Converts a task to the request that creates its container.</summary>
internal static class TaskContainerPlan
{
    internal static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);

    /// <summary><c>SERVICE.SLOT.TASK</c>; for a global service the node takes the slot's place.</summary>
    internal static string NameOf(ServiceTask task) => task.Slot > 0
        ? string.Create(CultureInfo.InvariantCulture, $"{task.ServiceName}.{task.Slot}.{task.Id}")
        : $"{task.ServiceName}.{task.NodeId}.{task.Id}";

    /// <exception cref="TaskFailedException">The task has no container, or a template fails.</exception>
    internal static ContainerCreateRequest Build(TaskAssignment assignment, string nodeHostname)
    {
        var task = assignment.Task;
        var spec = task.Spec.ContainerSpec ?? throw new TaskFailedException(
            "the task has no container: plugin and attachment tasks are not supported");
        var template = new TaskTemplate(assignment, nodeHostname);
        string Expand(string text)
        {
            try
            {
                return template.Expand(text);
            }
            catch (TemplateFailedException e)
            {
                throw new TaskFailedException(e.Message, e);
            }
        }

        return new ContainerCreateRequest
        {
            Image = spec.Image,
            Hostname = spec.Hostname is { Length: > 0 } hostname ? Expand(hostname) : task.SlotHostname,
            Domainname = spec.Labels.GetValueOrDefault(ComposeRules.DomainLabel),
            User = spec.User,
            Env = [.. spec.Env.Select(Expand), .. GenericResourceText.Variables(task.AssignedGenericResources ?? [])],
            // A command replaces the image's entrypoint and command; arguments alone replace only its command.
            Entrypoint = spec.Command.Count > 0 ? spec.Command : null,
            Cmd = spec.Args.Count > 0 ? spec.Args : null,
            WorkingDir = spec.Dir,
            Tty = spec.Tty,
            OpenStdin = spec.OpenStdin,
            StopSignal = spec.StopSignal,
            StopTimeout = (int)Math.Ceiling((spec.StopGracePeriod ?? DefaultGrace).TotalSeconds),
            Healthcheck = spec.Healthcheck,
            Labels = WithOwnNames(Labels(assignment, spec), assignment),
            ExposedPorts = task.HostPorts.Select(Key).Distinct().ToDictionary(p => p, _ => new EmptyObject(), StringComparer.Ordinal),
            HostConfig = Host(task, spec, Expand),
            NetworkingConfig = new NetworkingConfig { EndpointsConfig = Endpoints(task) },
        };
    }

    /// <summary>
    /// A server exits with 0 too when somebody stops it, which must not pass for the end of its work. Null: the exit code counts.
    /// </summary>
    internal static string? FindInterruption(TaskAssignment task, StoredState ended) =>
        ended is { StoppedByUser: true, ExitCode: 0 } && ComposeRules.Has(task.ServiceLabels, ComposeRules.OneShot)
            ? "its container was stopped"
            : InheritancePlan.FindFalseCompletion(ended);

    private static HostConfig Host(ServiceTask task, ContainerSpec spec, Func<string, string> expand) =>
        FromExtension(spec.Orch ?? new()) with
    {
        NetworkMode = task.NetworksAttachments switch
        {
            [{ Network.Name: "host" or "none" } special, ..] => special.Network!.Name,
            [var first, ..] => IdOf(first),
            _ => "default",
        },
        PortBindings = task.HostPorts.GroupBy(Key).ToDictionary(
            g => g.Key,
            IReadOnlyList<PortBinding> (g) =>
            [
                .. g.Select(
                    p => new PortBinding
                    {
                        HostIp = p.HostIp, HostPort = p.PublishedPort == 0 ? "" : p.PublishedPort.ToString(CultureInfo.InvariantCulture),
                    }),
            ],
            StringComparer.Ordinal),
        LogConfig = task.Spec.LogDriver is { } driver ? new LogConfig { Type = driver.Name, Config = driver.Options } : null,
        Mounts = [.. spec.Mounts.InContainer().Select(m => Mount(m, expand))],
        DeviceRequests = AssignedDevices(task),
        CapAdd = spec.CapabilityAdd,
        CapDrop = spec.CapabilityDrop,
        Dns = spec.DnsConfig?.Nameservers ?? [],
        DnsOptions = spec.DnsConfig?.Options ?? [],
        DnsSearch = spec.DnsConfig?.Search ?? [],
        ExtraHosts = [.. spec.Hosts.SelectMany(ExtraHosts)],
        GroupAdd = spec.Groups,
        OomScoreAdj = spec.OomScoreAdj,
        ReadonlyRootfs = spec.ReadOnly,
        SecurityOpt = [.. Security(spec.Privileges)],
        UsernsMode = spec.Privileges?.UserNamespace is { Length: > 0 } users and not "default" ? users : null,
        Sysctls = spec.Sysctls,
        Init = spec.Init,
        Ulimits = spec.Ulimits,
        NanoCpus = task.Spec.Resources?.Limits?.NanoCpus ?? 0,
        Memory = task.Spec.Resources?.Limits?.MemoryBytes ?? 0,
        PidsLimit = task.Spec.Resources?.Limits?.Pids is > 0 and var pids ? pids : null,
        // A smaller reservation only counts for placement, as with Docker, and is not given to the kernel.
        MemoryReservation = task.Spec.Resources?.Reservations?.MemoryBytes is >= ResourcePlan.MinMemory and var reserved ? reserved : 0,
    };

    /// <summary>The container gets the devices that the scheduler has chosen, and does not choose by the service's requests.</summary>
    private static IReadOnlyList<DeviceRequest> AssignedDevices(ServiceTask task) =>
        task.AssignedGenericResources?.Where(unit => CdiName.IsKind(unit.Kind)).Select(GenericResourceText.Format).ToList() is [_, ..] names
            ? [new DeviceRequest { Driver = DeviceRequest.CdiDriver, DeviceIds = names }]
            : [];

    private static HostConfig FromExtension(ContainerExtension own) => (own.BlockIo ?? new()).ToHostConfig() with
    {
        Privileged = own.Privileged,
        Devices = own.Devices,
        DeviceCgroupRules = own.DeviceCgroupRules,
        ShmSize = own.ShmSize,
        IpcMode = own.IpcMode,
        PidMode = own.PidMode,
        UtsMode = own.UtsMode,
        CgroupnsMode = own.CgroupnsMode,
        CpusetCpus = own.CpusetCpus,
        CpuShares = own.CpuShares,
        CpuRealtimePeriod = own.CpuRealtimePeriod ?? 0,
        CpuRealtimeRuntime = own.CpuRealtimeRuntime ?? 0,
        MemorySwap = own.MemorySwap,
        MemorySwappiness = own.MemorySwappiness,
        OomKillDisable = own.OomKillDisable ? true : null,
    };

    /// <summary>Swarm expands templates in a mount's source and target, and in a volume's labels and options.</summary>
    private static Mount Mount(Mount mount, Func<string, string> expand) => mount with
    {
        Source = mount.Source is null ? null : expand(mount.Source),
        Target = expand(mount.Target),
        VolumeOptions = mount.VolumeOptions is not { } volume ? null : volume with
        {
            Labels = volume.Labels.ToDictionary(l => l.Key, l => expand(l.Value), StringComparer.Ordinal),
            DriverConfig = volume.DriverConfig is not { } driver ? null : driver with
            {
                Options = driver.Options.ToDictionary(o => o.Key, o => expand(o.Value), StringComparer.Ordinal),
            },
        },
    };

    private static Dictionary<string, string> Labels(TaskAssignment assignment, ContainerSpec spec)
    {
        var task = assignment.Task;
        var labels = new Dictionary<string, string>(spec.Labels, StringComparer.Ordinal)
        {
            [TaskLabels.Task] = "",
            [TaskLabels.TaskId] = task.Id.Value,
            [TaskLabels.TaskName] = NameOf(task),
            [TaskLabels.NodeId] = task.NodeId.Value,
            [TaskLabels.ServiceId] = task.ServiceId.Value,
            [TaskLabels.ServiceName] = task.ServiceName,
        };
        if (assignment.IsPreview)
            labels[TaskLabels.Preview] = task.Id.Value;
        if (assignment.ServiceLabels.TryGetValue(StackSpec.NamespaceLabel, out var stack))
            labels.TryAdd(StackSpec.NamespaceLabel, stack); // the packet rules of a stack find its containers by this
        if (task.JobIteration is { } iteration)
            labels[TaskLabels.JobIteration] = iteration.Index.ToString(CultureInfo.InvariantCulture);
        if (task.EarlierFailures is { } failures)
            labels[TaskLabels.EarlierFailures] = failures.Count.ToString(CultureInfo.InvariantCulture);
        return labels;
    }

    /// <summary>Compose's programs listen on their service's names, and ask them in health checks.</summary>
    private static Dictionary<string, string> WithOwnNames(Dictionary<string, string> labels, TaskAssignment assignment)
    {
        var task = assignment.Task;
        if (!Dialect.Of(assignment.ServiceLabels).HasComposeNames || task.Spec.Networks.Count == 0)
            return labels;
        string?[] common = [task.ServiceName, TaskNames.FindNumbered(task.ServiceName, assignment.ServiceLabels, task.Slot)];
        labels[OwnName.Label] = OwnName.Format(
            from attachment in task.NetworksAttachments
            where attachment.Addresses.Count > 0
            from name in attachment.Aliases.Concat(common.OfType<string>())
            select new OwnName(IdOf(attachment), name));
        return labels;
    }

    /// <summary>Only the networks, addresses and links: names and aliases come with the endpoint table.</summary>
    private static Dictionary<string, EndpointSettings?> Endpoints(ServiceTask task)
    {
        var endpoints = new Dictionary<string, EndpointSettings?>(StringComparer.Ordinal);
        var links = ComposeRules.ListLinks(task.Spec.ContainerSpec!);
        foreach (var attachment in task.NetworksAttachments.Where(a => a.Network?.Name is not ("host" or "none")))
        {
            endpoints[IdOf(attachment)] = new EndpointSettings
            {
                Links = attachment.Network?.Name == ContainerNetworkPlan.DefaultNetwork ? [] : links,
                MacAddress = task.Spec.Networks.FirstOrDefault(network => network.Target == IdOf(attachment))
                    ?.DriverOpts.GetValueOrDefault(FixedMac.Option) ?? "",
                IpamConfig = attachment.Addresses.Count == 0 ? null : new EndpointIpamConfig
                {
                    Ipv4Address = attachment.Addresses.FirstOrDefault(cidr => !NetworkFamilies.IsV6(cidr))?.Split('/')[0],
                    Ipv6Address = attachment.Addresses.FirstOrDefault(NetworkFamilies.IsV6)?.Split('/')[0],
                },
            };
        }

        return endpoints;
    }

    internal static string IdOf(NetworkAttachment attachment) => attachment.Network?.Id.Value ?? attachment.NetworkId.Value;

    private static string Key(PortConfig port) => string.Create(CultureInfo.InvariantCulture, $"{port.TargetPort}/{port.Protocol}");

    /// <summary><c>IP hostname [alias…]</c> as lines of <c>name:ip</c>.</summary>
    private static IEnumerable<string> ExtraHosts(string line)
    {
        var words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        return words.Skip(1).Select(name => $"{name}:{words[0]}");
    }

    private static IEnumerable<string> Security(Privileges? privileges)
    {
        if (privileges?.NoNewPrivileges == true)
            yield return "no-new-privileges";
        if (AppArmorModes.ProfileOf(privileges) is { } profile)
            yield return "apparmor=" + profile;
        if (privileges?.Seccomp?.Mode is { Length: > 0 } mode and not "default")
            yield return mode == "unconfined"
                ? "seccomp=unconfined"
                : "seccomp=" + Encoding.UTF8.GetString(privileges.Seccomp.Profile ?? []);
    }
}
