using System.CommandLine;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags of <c>service create</c> and <c>service update</c>, and how they change a spec.</summary>
/// <param name="add">The suffix of list flags: empty for create, <c>-add</c> for update.</param>
internal sealed class ServiceFlags(string add)
{
    private readonly Option<string?> replicas = Flags.Text("--replicas", "Number of tasks", "uint");
    private readonly Option<string?> maxConcurrent = Flags.Text(
        "--max-concurrent", "Number of job tasks to run concurrently (default equal to --replicas)", "uint");
    private readonly Option<string?> maxPerNode = Flags.Text(
        "--replicas-max-per-node", "Maximum number of tasks per node (0 = unlimited)", "uint");
    private readonly Option<string?> endpointMode = Flags.Text("--endpoint-mode", "Endpoint mode (vip or dnsrr)");
    private readonly Option<string?> limitCpu = Flags.Text("--limit-cpu", "Limit CPUs", "decimal");
    private readonly Option<string?> limitMemory = Flags.Text("--limit-memory", "Limit memory", "bytes");
    private readonly Option<string?> limitPids = Flags.Text("--limit-pids", "Limit maximum number of processes (0 = unlimited)", "int");
    private readonly Option<string?> reserveCpu = Flags.Text("--reserve-cpu", "Reserve CPUs", "decimal");
    private readonly Option<string?> reserveMemory = Flags.Text("--reserve-memory", "Reserve memory", "bytes");
    private readonly Option<string[]> genericResource = Flags.List(
        "--generic-resource" + add, "Reserve a user-defined resource (KIND=NUMBER or KIND=NAME)", "list");
    private readonly Option<string?> restartCondition = Flags.Text(
        "--restart-condition", "Restart when condition is met (none, on-failure, any)");
    private readonly Option<string?> restartDelay = Flags.Text(
        "--restart-delay", "Delay between restart attempts (ns|us|ms|s|m|h)", "duration");
    private readonly Option<string?> restartMax = Flags.Text(
        "--restart-max-attempts", "Maximum number of restarts before giving up", "uint");
    private readonly Option<string?> restartWindow = Flags.Text(
        "--restart-window", "Window used to evaluate the restart policy (ns|us|ms|s|m|h)", "duration");
    private readonly RolloutFlags update = new("update", "pause", "continue", "rollback");
    private readonly RolloutFlags rollback = new("rollback", "pause", "continue");
    private readonly SettingFlags<CanaryConfig> canary = new(CanaryOptions.Table, off: "0");
    private readonly HealthFlags health = new();
    private readonly MemberFlags members = new();
    private readonly SettingFlags<JobSchedule> schedule = new(ScheduleOptions.Table, off: "none");
    private readonly SettingFlags<AutoscaleConfig> autoscale =
        new(AutoscaleOptions.Table, offSwitch: Flags.Switch(
            "--no-autoscale", "Disable autoscaling, and keep the current number of replicas"));
    private readonly HostFlags hostOptions = new(add);
    private readonly Option<string?> user = Flags.Text("--user", "Username or UID (format: <name|uid>[:<group|gid>])", "string", "-u");
    private readonly Option<string?> workdir = Flags.Text("--workdir", "Working directory inside the container", "string", "-w");
    private readonly Option<string?> hostname = Flags.Text("--hostname", "Container hostname");
    private readonly Option<string?> stopSignal = Flags.Text("--stop-signal", "Signal to stop the container");
    private readonly Option<string?> stopGrace = Flags.Text(
        "--stop-grace-period", "Time to wait before force killing a container (ns|us|ms|s|m|h)", "duration");
    private readonly Option<string?> entrypoint = Flags.Text("--entrypoint", "Overwrite the default entrypoint of the image", "command");
    private readonly Option<string?> logDriver = Flags.Text("--log-driver", "Logging driver for service");
    private readonly Option<string?> userns = Flags.Text("--userns", "User namespace of the containers (default, host, remap)");
    private readonly Option<string[]> securityOpt = Flags.List(
        "--security-opt", "Security options (no-new-privileges, seccomp=default|unconfined|FILE, apparmor=unconfined|PROFILE)", "list");
    private readonly Option<string?> oomScore = Flags.Text("--oom-score-adj", "Tune the host's OOM preferences (-1000 to 1000)", "int");
    private readonly Option<string[]> logOpt = Flags.List("--log-opt", "Logging driver options", "list");
    private readonly Option<string[]> publish = Flags.List(
        "--publish" + add, add.Length == 0 ? "Publish a port as a node port" : "Add or update a published port", "port",
        add.Length == 0 ? ["-p"] : []);
    private readonly Option<string[]> env = Flags.List(
        "--env" + add, add.Length == 0 ? "Set environment variables" : "Add or update an environment variable", "list",
        add.Length == 0 ? ["-e"] : []);
    private readonly Option<string[]> label = Flags.List(
        "--label" + add, add.Length == 0 ? "Service labels" : "Add or update a service label", "list", add.Length == 0 ? ["-l"] : []);
    private readonly Option<string[]> containerLabel = Flags.List(
        "--container-label" + add, add.Length == 0 ? "Container labels" : "Add or update a container label", "list");
    private readonly Option<string[]> constraint = Flags.List(
        "--constraint" + add, add.Length == 0 ? "Placement constraints" : "Add or update a placement constraint", "list");
    private readonly Option<string[]> preference = Flags.List("--placement-pref" + add, "Add a placement preference", "pref");
    private readonly Option<string[]> network = Flags.List(
        "--network" + add, add.Length == 0 ? "Network attachments" : "Add a network", "network");
    private readonly Option<string[]> mount = Flags.List(
        "--mount" + add, add.Length == 0 ? "Attach a filesystem mount to the service" : "Add or update a mount on a service", "mount");
    private readonly Option<string[]> host = Flags.List(
        "--host" + add, add.Length == 0
            ? "Set one or more custom host-to-IP mappings (host:ip)"
            : "Add a custom host-to-IP mapping (host:ip)", "list");
    private readonly Option<string[]> dns = Flags.List(
        "--dns" + add, add.Length == 0 ? "Set custom DNS servers" : "Add or update a custom DNS server", "list");
    private readonly Option<string[]> dnsSearch = Flags.List(
        "--dns-search" + add, add.Length == 0 ? "Set custom DNS search domains" : "Add or update a custom DNS search domain", "list");
    private readonly Option<string[]> dnsOption = Flags.List(
        "--dns-option" + add, add.Length == 0 ? "Set DNS options" : "Add or update a DNS option", "list");
    private readonly Option<string[]> group = Flags.List(
        "--group" + add, add.Length == 0
            ? "Set one or more supplementary user groups for the container"
            : "Add an additional supplementary user group to the container", "list");
    private readonly Option<string[]> sysctl = Flags.List(
        "--sysctl" + add, add.Length == 0 ? "Sysctl options" : "Add or update a Sysctl option", "list");
    private readonly Option<string[]> ulimit = Flags.List(
        "--ulimit" + add, add.Length == 0
            ? "Ulimit options (name=soft[:hard])"
            : "Add or update a ulimit option (name=soft[:hard])", "ulimit");
    private readonly Option<string[]> capAdd = Flags.List("--cap-add", "Add Linux capabilities", "list");
    private readonly Option<string[]> capDrop = Flags.List("--cap-drop", "Drop Linux capabilities", "list");
    private readonly Option<bool> readOnly = Flags.Switch("--read-only", "Mount the container's root filesystem as read only");
    private readonly Option<bool> init = Flags.Switch(
        "--init", "Use an init inside each service container to forward signals and reap processes");
    private readonly Option<bool> tty = Flags.Switch("--tty", "Allocate a pseudo-TTY", "-t");

    internal IEnumerable<Option> All =>
    [
        replicas, maxConcurrent, maxPerNode, endpointMode, limitCpu, limitMemory, limitPids, reserveCpu, reserveMemory,
        .. autoscale.All, genericResource, restartCondition, restartDelay,
        restartMax, restartWindow, .. update.All, .. rollback.All, .. canary.All, .. health.All, .. hostOptions.All, user, workdir,
        hostname, stopSignal, stopGrace, .. members.All, .. schedule.All,
        entrypoint, logDriver, oomScore, logOpt, publish, env, label, containerLabel, constraint, preference, network, mount, host, dns,
        dnsSearch, dnsOption, group, sysctl, ulimit, userns, securityOpt, capAdd, capDrop, readOnly, init, tty,
    ];

    /// <summary>Applies the flags to a spec. <c>--env</c> overrides <paramref name="variables"/>.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec, IEnumerable<string> variables)
    {
        var task = spec.TaskTemplate;
        var container = task.ContainerSpec ?? new ContainerSpec();
        var grace = FlagValues.Parse(call, stopGrace, GoDurations.Parse);
        container = container with
        {
            User = call.Get(user) ?? container.User,
            Dir = call.Get(workdir) ?? container.Dir,
            Hostname = call.Get(hostname) ?? container.Hostname,
            StopSignal = call.Get(stopSignal) ?? container.StopSignal,
            StopGracePeriod = grace ?? container.StopGracePeriod,
            Command = call.Get(this.entrypoint) is { } entrypoint ? Words(entrypoint) : container.Command,
            Env = FlagValues.Variables(container.Env, [.. variables, .. call.Get(env) ?? []], call.Shell.Environment),
            Labels = FlagValues.Pairs(container.Labels, call.Get(containerLabel)),
            Mounts = Replaced(container.Mounts, (call.Get(mount) ?? []).Select(m => MountFlag.Parse(m, call.Shell.Folder)), m => m.Target),
            Healthcheck = health.Apply(call, container.Healthcheck),
            Orch = hostOptions.Apply(call, container.Orch),
            Hosts = [.. container.Hosts, .. (call.Get(host) ?? []).Select(Host)],
            Groups = [.. container.Groups.Union(call.Get(group) ?? [], StringComparer.Ordinal)],
            Sysctls = FlagValues.Pairs(container.Sysctls, call.Get(sysctl)),
            Privileges = Security(call, container.Privileges),
            Ulimits = Replaced(container.Ulimits, (call.Get(ulimit) ?? []).Select(FlagValues.Ulimit), u => u.Name),
            CapabilityAdd = Capabilities(container.CapabilityAdd, container.CapabilityDrop, call.Get(capAdd), call.Get(capDrop)),
            CapabilityDrop = Capabilities(container.CapabilityDrop, container.CapabilityAdd, call.Get(capDrop), call.Get(capAdd)),
            DnsConfig = Dns(call, container.DnsConfig),
            OomScoreAdj = FlagValues.Integer(call, oomScore) ?? container.OomScoreAdj,
            ReadOnly = call.Has(readOnly) ? call.Get(readOnly) : container.ReadOnly,
            Init = call.Has(init) ? call.Get(init) : container.Init,
            Tty = call.Has(tty) ? call.Get(tty) : container.Tty,
        };
        spec = members.Apply(call, spec with
        {
            Labels = FlagValues.Pairs(spec.Labels, call.Get(label)),
            Mode = Replicas(call, spec.Mode),
            TaskTemplate = task with
            {
                ContainerSpec = container,
                Resources = Resources(call, task.Resources),
                RestartPolicy = Restart(call, task.RestartPolicy),
                Placement = Placement(call, task.Placement),
                Networks = Replaced(task.Networks, (call.Get(network) ?? []).Select(NetworkFlag.Parse), n => n.Target),
                LogDriver = call.Get(logDriver) is null && call.Get(logOpt) is not { Length: > 0 } ? task.LogDriver : new LogDriver
                {
                    Name = call.Get(logDriver) ?? task.LogDriver?.Name ?? "json-file",
                    Options = FlagValues.Pairs(task.LogDriver?.Options ?? new Dictionary<string, string>(), call.Get(logOpt)),
                },
            },
            UpdateConfig = update.Apply(call, spec.UpdateConfig),
            RollbackConfig = rollback.Apply(call, spec.RollbackConfig),
            EndpointSpec = Endpoint(call, spec.EndpointSpec),
        });
        return autoscale.Apply(call, schedule.Apply(call, canary.Apply(call, spec)));
    }

    internal bool StatesReplicas(Invocation call) => call.Has(replicas);

    private Privileges? Security(Invocation call, Privileges? old)
    {
        if (call.Get(securityOpt) is not { Length: > 0 } && !call.Has(userns))
            return old;
        var privileges = (old ?? new Privileges()) with
        {
            UserNamespace = FlagValues.OneOf(call, userns, "default", "host", "remap") ?? old?.UserNamespace,
        };
        foreach (var option in call.Get(securityOpt) ?? [])
        {
            var parsed = SecurityOptions.Add(
                privileges, option,
                path => File.Exists(Path.Combine(call.Shell.Folder, path))
                    ? InputFile.ReadText(Path.Combine(call.Shell.Folder, path))
                    : null);
            privileges = parsed.Error is null ? parsed.Value : throw new CommandException($"--security-opt: {parsed.Error}");
        }
        return privileges;
    }

    /// <summary>
    /// For a job, <c>--replicas</c> is the number of completions. <c>--max-concurrent</c> says how many tasks run at once; by default all
    /// do.
    /// </summary>
    private ServiceMode Replicas(Invocation call, ServiceMode mode)
    {
        var (replicas, atOnce) = (FlagValues.Count(call, this.replicas), FlagValues.Count(call, maxConcurrent));
        if (mode.IsGlobal && replicas is not null)
            throw new CommandException("replicas can only be used with replicated or replicated-job mode");
        if (mode.ReplicatedJob is not { } job)
        {
            if (atOnce is not null)
                throw new CommandException("max-concurrent can only be used with replicated-job mode");
            return replicas is { } count ? Scaled(mode, count) : mode;
        }

        var total = replicas ?? job.TotalCompletions ?? atOnce ?? 1;
        return new ServiceMode
        {
            ReplicatedJob = new ReplicatedJobMode { TotalCompletions = total, MaxConcurrent = atOnce ?? job.MaxConcurrent ?? total },
        };
    }

    internal static ServiceMode Scaled(ServiceMode mode, ulong replicas) => mode.ReplicatedJob is { } job
        ? new ServiceMode { ReplicatedJob = job with { TotalCompletions = replicas } }
        : new ServiceMode { Replicated = new ReplicatedMode { Replicas = replicas } };

    private EndpointSpec? Endpoint(Invocation call, EndpointSpec? old)
    {
        var ports = (call.Get(publish) ?? []).SelectMany(PublishFlag.Parse).Take(PortSet.MaxPorts + 1).ToList();
        if (ports.Count > PortSet.MaxPorts)
            throw new CommandException($"--publish: a service can have {PortSet.MaxPorts} ports at most");
        if (ports.Count == 0 && !call.Has(endpointMode))
            return old;
        var given = ports.ToLookup(n => (n.TargetPort, n.Protocol, n.PublishMode));
        var kept = (old?.Ports ?? []).Where(
            p => !given[(p.TargetPort, p.Protocol, p.PublishMode)].Any(n => n.HostIp is null || p.HostIp is null || n.HostIp == p.HostIp));
        return (old ?? new EndpointSpec()) with
        {
            Mode = FlagValues.OneOf(call, endpointMode, "vip", "dnsrr") ?? old?.Mode, Ports = [.. kept, .. PublishFlag.JoinFamilies(ports)],
        };
    }

    private ResourceRequirements? Resources(Invocation call, ResourceRequirements? old)
    {
        var (limits, reservations) = (old?.Limits ?? new(), old?.Reservations ?? new());
        limits = limits with
        {
            NanoCpus = FlagValues.Parse(call, limitCpu, CpuAmounts.Parse) ?? limits.NanoCpus,
            MemoryBytes = FlagValues.Parse(call, limitMemory, ByteSizes.Parse) ?? limits.MemoryBytes,
            Pids = FlagValues.Integer(call, limitPids) ?? limits.Pids,
        };
        reservations = reservations with
        {
            NanoCpus = FlagValues.Parse(call, reserveCpu, CpuAmounts.Parse) ?? reservations.NanoCpus,
            MemoryBytes = FlagValues.Parse(call, reserveMemory, ByteSizes.Parse) ?? reservations.MemoryBytes,
        };
        if ((call.Get(genericResource) ?? []).Select(ParseResource).ToList() is [_, ..] added)
        {
            var kept = reservations.GenericResources.Where(resource => !added.Exists(other => other.Kind == resource.Kind));
            reservations = reservations with { GenericResources = [.. kept, .. added] };
        }

        return old is null && limits == new ResourceAmounts() && reservations == new ResourceAmounts()
            ? null
            : new ResourceRequirements { Limits = limits, Reservations = reservations };
    }

    private static GenericResource ParseResource(string text) => GenericResourceText.Parse(text)
        ?? throw new CommandException($"invalid generic-resource request '{text}': write KIND=NUMBER or KIND=NAME, as in gpu=1");

    private RestartPolicy? Restart(Invocation call, RestartPolicy? old)
    {
        if (!call.Has(restartCondition) && !call.Has(restartDelay) && !call.Has(restartMax) && !call.Has(restartWindow))
            return old;
        old ??= new RestartPolicy();
        return old with
        {
            Condition = FlagValues.OneOf(call, restartCondition, "none", "on-failure", "any") switch
            {
                "none" => RestartCondition.None,
                "on-failure" => RestartCondition.OnFailure,
                "any" => RestartCondition.Any,
                _ => old.Condition,
            },
            Delay = FlagValues.Parse(call, restartDelay, GoDurations.Parse) ?? old.Delay,
            MaxAttempts = FlagValues.Count(call, restartMax) ?? old.MaxAttempts,
            Window = FlagValues.Parse(call, restartWindow, GoDurations.Parse) ?? old.Window,
        };
    }

    private Placement? Placement(Invocation call, Placement? old)
    {
        if (!call.Has(constraint) && !call.Has(preference) && !call.Has(maxPerNode))
            return old;
        old ??= new Placement();
        return old with
        {
            Constraints = [.. old.Constraints.Union(call.Get(constraint) ?? [], StringComparer.Ordinal)],
            Preferences = [.. old.Preferences, .. (call.Get(preference) ?? []).Select(Spread)],
            MaxReplicas = FlagValues.Count(call, maxPerNode) ?? old.MaxReplicas,
        };
    }

    private DnsConfig? Dns(Invocation call, DnsConfig? old) =>
        !call.Has(dns) && !call.Has(dnsSearch) && !call.Has(dnsOption) ? old : new DnsConfig
    {
        Nameservers = [.. (old?.Nameservers ?? []).Union(call.Get(dns) ?? [], StringComparer.Ordinal)],
        Search = [.. (old?.Search ?? []).Union(call.Get(dnsSearch) ?? [], StringComparer.Ordinal)],
        Options = [.. (old?.Options ?? []).Union(call.Get(dnsOption) ?? [], StringComparer.Ordinal)],
    };

    private static PlacementPreference Spread(string text) => text.StartsWith("spread=", StringComparison.Ordinal)
        ? new PlacementPreference { Spread = new SpreadOver { SpreadDescriptor = text[7..] } }
        : throw new CommandException($"invalid placement preference '{text}': write spread=KEY");

    /// <summary>Adds items to a list. An added item replaces the old one with the same key.</summary>
    internal static IReadOnlyList<T> Replaced<T>(IReadOnlyList<T> old, IEnumerable<T> given, Func<T, string> key)
    {
        var added = given.ToList();
        return [.. old.Where(o => !added.Exists(a => key(a) == key(o))), .. added];
    }

    /// <summary>
    /// Changes one of the two capability lists. A capability that is in the other list is only removed there, which restores the default
    /// (docker/cli, <c>updateCapabilities</c>).
    /// </summary>
    private static IReadOnlyList<string> Capabilities(
        IReadOnlyList<string> mine, IReadOnlyList<string> other, string[]? given, string[]? givenToOther)
    {
        var added = (given ?? []).Select(Capability).ToList();
        var taken = (givenToOther ?? []).Select(Capability).ToList();
        return [.. mine.Where(c => !taken.Contains(c)),
            .. added.Where(c => !other.Contains(c) && !mine.Contains(c)).Distinct(StringComparer.Ordinal)];
    }

    internal static string Capability(string text)
    {
        var name = text.ToUpperInvariant();
        return name == "ALL" || name.StartsWith("CAP_", StringComparison.Ordinal) ? name : "CAP_" + name;
    }

    private static string Host(string text)
    {
        var colon = text.IndexOfAny([':', '=']);
        var address = text[(colon + 1)..].Trim('[', ']');
        return colon > 0 && (address == ContainerSpec.HostGateway || AddressText.TryRead(address, out _))
            ? $"{address} {text[..colon]}"
            : throw new CommandException($"bad format for a host: '{text}': write NAME:IP or NAME:{ContainerSpec.HostGateway}");
    }

    private static IReadOnlyList<string> Words(string command)
    {
        var words = ShellWords.Split(command);
        return words.Error is null ? words.Value : throw new CommandException($"--entrypoint: {words.Error}");
    }
}
