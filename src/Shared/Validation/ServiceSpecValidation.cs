using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Validation;

/// <summary>
/// Checks a service's spec without looking at the cluster's state. Returns every problem at once, each with the path of its field.
/// </summary>
public static class ServiceSpecValidation
{
    internal const int MaxNameLength = ServiceSpec.MaxNameLength;

    /// <summary>The services of a Compose file call each other by their keys, so the full name need not fit into a label of DNS.</summary>
    private const int MaxComposeNameLength = 127;

    private const long MinMemory = 4 << 20;
    private const long MinNanoCpus = 1_000_000;
    internal const ulong MaxTasks = 100_000;

    public static IReadOnlyList<Problem> Check(ServiceSpec spec)
    {
        var found = new ProblemCollector();
        Name(found, spec.Name, Dialect.Of(spec.Labels).HasComposeNames ? MaxComposeNameLength : MaxNameLength);
        Mode(found, spec.Mode);
        if (spec.TaskTemplate.ContainerSpec is { } container)
            ContainerSpecValidation.Check(found, container);
        else
            found.Add("TaskTemplate.ContainerSpec", "a service needs a container spec with an image");
        foreach (var problem in ContainerExtensionValidation.Check(spec.TaskTemplate))
            found.Add("TaskTemplate.ContainerSpec.Orch." + problem.Where, problem.Message, problem.Item);
        Template(found, spec.TaskTemplate);
        found.When(spec.Mode.IsJob && spec.UpdateConfig is not null, "UpdateConfig",
            "a job has no update config: when it changes, the whole job runs again");
        found.When(spec.Mode.IsJob && spec.RollbackConfig is not null, "RollbackConfig",
            "a job has no rollback config: when it changes, the whole job runs again");
        Rollout(found, spec.UpdateConfig, "UpdateConfig");
        Rollout(found, spec.RollbackConfig, "RollbackConfig");
        CanaryValidation.Check(found, spec);
        ServiceRouteValidation.Check(found, spec);
        ReadinessValidation.Check(found, spec);
        ScheduleValidation.Check(found, spec);
        AutoscaleValidation.Check(found, spec);
        AffinityValidation.Check(found, spec);
        StableAddressValidation.Check(found, spec);
        AccessValidation.Check(found, spec);
        foreach (var blocker in FixedMac.List(spec).Select(address => FixedMac.FindBlocker(spec, address)).OfType<string>())
            found.Add("TaskTemplate.Networks.DriverOpts", blocker);
        MigrationValidation.Check(found, spec);
        Endpoint(found, spec);
        found.When(spec.Labels.ContainsKey(DeregistrationDelay.Label) && DeregistrationDelay.Read(spec) is null, "Labels",
            $"the label {DeregistrationDelay.Label} must be a duration of at most {DeregistrationDelay.Max.Minutes}m, such as 20s");
        Dependencies(found, spec);
        found.When(
            spec.Networks.Count > 0
                && spec.TaskTemplate.Networks.Count > 0, "Networks", "set networks in TaskTemplate.Networks or in Networks, not in both");
        found.Add(ResolverValidation.Check("Networks.Aliases", spec.Networks.SelectMany(n => n.Aliases)));
        return found.Problems;
    }

    private static void Dependencies(ProblemCollector found, ServiceSpec spec)
    {
        var needs = spec.Orch?.DependsOn ?? [];
        found.When(needs.Any(d => d.Service.Length == 0), "Orch.DependsOn", "a dependency needs the name of a service");
        foreach (var twice in needs.GroupBy(d => d.Service, StringComparer.Ordinal).Where(g => g.Count() > 1))
            found.Add("Orch.DependsOn", $"service {twice.Key} is listed twice as a dependency");
    }

    private static void Name(ProblemCollector found, string name, int maxLength)
    {
        if (name.Length == 0)
            found.Add("Name", "a service needs a name");
        else if (name.Length > maxLength)
            found.Add("Name", $"name '{name}' is longer than {maxLength} characters");
        else if (name.StartsWith("tasks.", StringComparison.OrdinalIgnoreCase))
            found.Add("Name", $"name '{name}' must not begin with 'tasks.': in DNS, such a name means the tasks of another service");
        else if (!name.Split('.').All(IsName))
            found.Add("Name",
                $"name '{name}' must be valid as a DNS name component, or be several of them with dots between: "
                + "letters, digits, '-' and '_', with a letter or digit at both ends");
    }

    /// <summary>Docker's grammar of names that become DNS names (swarmkit's isValidDNSName).</summary>
    internal static bool IsName(string name) =>
        name.Length > 0 && char.IsAsciiLetterOrDigit(name[0]) && char.IsAsciiLetterOrDigit(name[^1])
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    private static void Mode(ProblemCollector found, ServiceMode mode)
    {
        var set = new object?[] { mode.Replicated, mode.Global, mode.ReplicatedJob, mode.GlobalJob }.Count(m => m is not null);
        found.When(set > 1, "Mode", "a service has exactly one mode");
        found.When(mode.ReplicatedJob is { MaxConcurrent: 0 }, "Mode.ReplicatedJob.MaxConcurrent", "Maximum concurrent jobs must not be 0");
        found.When(mode.ReplicatedJob is { TotalCompletions: 0 }, "Mode.ReplicatedJob.TotalCompletions",
            "Total completed jobs must not be 0");
        found.When(
            mode.ReplicatedJob?.TotalCompletions > MaxTasks || mode.ReplicatedJob?.MaxConcurrent > MaxTasks, "Mode.ReplicatedJob",
            $"a job can have {MaxTasks} completions at most");
        found.When(mode.Replicated?.Replicas > MaxTasks, "Mode.Replicated.Replicas",
            $"{mode.Replicated?.Replicas} replicas are more than the {MaxTasks} that a service can have");
    }

    private static void Template(ProblemCollector found, TaskSpec task)
    {
        found.When(task.Runtime is not (null or "" or "container"), "TaskTemplate.Runtime",
            $"runtime '{task.Runtime}' is not supported yet: use container");
        if (task.LogDriver is { } log)
        {
            foreach (var (option, problem) in LogOptions.Problems(log.Name, log.Options))
                found.Add("TaskTemplate.LogDriver", problem, option);
        }

        if (task.Resources is { } resources)
            Resources(found, resources);
        if (task.RestartPolicy is { } restart)
        {
            found.When(restart.Delay < TimeSpan.Zero, "TaskTemplate.RestartPolicy.Delay", "the restart delay must not be negative");
            found.When(restart.Window < TimeSpan.Zero, "TaskTemplate.RestartPolicy.Window", "the restart window must not be negative");
        }

        foreach (var constraint in task.Placement?.Constraints ?? [])
        {
            if (PlacementConstraint.Parse(constraint, out var problem) is null)
                found.Add("TaskTemplate.Placement.Constraints", problem, constraint);
        }

        foreach (var network in task.Networks)
        {
            found.When(network.Target.Length == 0, "TaskTemplate.Networks", "a network attachment needs the network's name or id");
            found.Unsupported(
                network.DriverOpts.Keys.Any(option => !KeptAddresses.IsFixedOption(option)), "TaskTemplate.Networks.DriverOpts",
                "driver options of an attachment");
            found.Add(ResolverValidation.Check("TaskTemplate.Networks.Aliases", network.Aliases));
        }
    }

    /// <summary>Ports are compared by the text of their addresses, so each address has one form.</summary>
    private static string? HostAddress(string text) => InetAddress.Parse(text) switch
    {
        null => "is not an IP address",
        { IsV6: true, IsAny: true } => "is not one address (leave it out for all addresses)",
        { } address when address.ToString() != text => $"is not written in its usual form {address}",
        _ => null,
    };

    private static void Resources(ProblemCollector found, ResourceRequirements resources)
    {
        var (limits, reserved) = (resources.Limits ?? new(), resources.Reservations ?? new());
        Amounts(found, limits, "TaskTemplate.Resources.Limits");
        Amounts(found, reserved, "TaskTemplate.Resources.Reservations");
        found.When(
            limits.NanoCpus > 0 && reserved.NanoCpus > limits.NanoCpus, "TaskTemplate.Resources.Reservations.NanoCPUs",
            $"a reservation of {Cpus(reserved.NanoCpus)} CPUs is more than the limit of {Cpus(limits.NanoCpus)}");
        found.When(
            limits.MemoryBytes > 0 && reserved.MemoryBytes > limits.MemoryBytes, "TaskTemplate.Resources.Reservations.MemoryBytes",
            $"a reservation of {reserved.MemoryBytes} bytes is more than the limit of {limits.MemoryBytes}");
        found.When(reserved.Pids != 0, "TaskTemplate.Resources.Reservations.Pids", "processes can be limited, not reserved");
        found.When(
            limits.GenericResources.Count > 0, "TaskTemplate.Resources.Limits.GenericResources",
            "generic resources can be reserved, not limited");
        foreach (var problem in GenericResourceValidation.Problems(reserved.GenericResources))
            found.Add("TaskTemplate.Resources.Reservations.GenericResources", problem);
    }

    private static void Amounts(ProblemCollector found, ResourceAmounts amounts, string where)
    {
        found.When(
            amounts.NanoCpus < 0 || amounts.NanoCpus is > 0 and < MinNanoCpus, where + ".NanoCPUs",
            $"invalid cpu value {Cpus(amounts.NanoCpus)}: must be at least {Cpus(MinNanoCpus)}");
        found.When(
            amounts.MemoryBytes < 0 || amounts.MemoryBytes is > 0 and < MinMemory, where + ".MemoryBytes",
            $"invalid memory value {amounts.MemoryBytes}: must be at least 4MiB");
        found.When(amounts.Pids < -1, where + ".Pids", $"invalid process count {amounts.Pids}: -1 and 0 mean no limit");
    }

    private static string Cpus(long nano) => ((decimal)nano / 1_000_000_000).ToString(System.Globalization.CultureInfo.InvariantCulture);

    private static void Rollout(ProblemCollector found, UpdateConfig? config, string where)
    {
        if (config is null)
            return;
        found.When(config.Delay < TimeSpan.Zero, where + ".Delay", "the delay must not be negative");
        found.When(config.Monitor < TimeSpan.Zero, where + ".Monitor", "the monitor period must not be negative");
        found.When(config.MaxFailureRatio is not (>= 0 and <= 1), where + ".MaxFailureRatio", "the failure ratio must be between 0 and 1");
        found.When(config.Order is not (null or "" or "stop-first" or "start-first"), where + ".Order",
            $"order '{config.Order}' is unknown: use stop-first or start-first");
        // A rollback that fails is never rolled back itself: in a rollback config the action "rollback" means "pause", as in Swarm.
        found.When(
            config.FailureAction is not (null or "" or "pause" or "continue" or "rollback"), where + ".FailureAction",
            $"failure action '{config.FailureAction}' is unknown: use pause, continue or rollback");
    }

    /// <summary>The published ports that a list has more than once for the same address.</summary>
    public static IEnumerable<string> DuplicatePorts(IReadOnlyList<PortConfig> ports)
    {
        var (earlier, twice) = (new PortSet(), new List<string>());
        foreach (var port in ports.Where(p => p.PublishedPort != 0))
        {
            if (earlier.ConflictsWith(port))
                twice.Add($"{port.PublishedPort}/{port.Protocol}");
            earlier.Add(port);
        }

        return twice.Distinct(StringComparer.Ordinal);
    }

    private static void Endpoint(ProblemCollector found, ServiceSpec spec)
    {
        if (spec.EndpointSpec is not { } endpoint)
            return;
        const string where = "EndpointSpec.Ports";
        found.When(endpoint.Mode is not (null or "" or "vip" or "dnsrr"), "EndpointSpec.Mode",
            $"endpoint mode '{endpoint.Mode}' is unknown: use vip or dnsrr");
        found.When(
            endpoint.Mode == "dnsrr" && endpoint.Ports.Any(p => p.PublishMode == "ingress"), "EndpointSpec.Mode",
            "port published with ingress mode can't be used with dnsrr mode");
        if (endpoint.Ports.Count > PortSet.MaxPorts)
        {
            found.Add(where, $"{endpoint.Ports.Count} ports are more than the {PortSet.MaxPorts} that a service can have");
            return;
        }

        foreach (var port in endpoint.Ports)
        {
            var name = $"{port.PublishedPort}:{port.TargetPort}/{port.Protocol}";
            found.When(port.Protocol == "sctp", where, $"sctp ports are not supported yet ({name})");
            found.When(port.Protocol is not ("tcp" or "udp" or "sctp"), where, $"protocol '{port.Protocol}' is unknown: use tcp or udp");
            found.When(port.PublishMode is not ("ingress" or "host"), where,
                $"publish mode '{port.PublishMode}' is unknown: use ingress or host");
            if (!string.IsNullOrEmpty(port.HostIp) && HostAddress(port.HostIp) is { } problem)
                found.Add(where, $"'{port.HostIp}' {problem}, so port {name} cannot be published on it");
            found.When(port.TargetPort is < 1 or > 65535, where, $"target port {port.TargetPort} is outside 1-65535");
            found.When(port.PublishedPort is < 0 or > 65535, where, $"published port {port.PublishedPort} is outside 0-65535");
        }

        foreach (var twice in DuplicatePorts(endpoint.Ports))
            found.Add(where, $"published port {twice} is listed twice");
    }
}
