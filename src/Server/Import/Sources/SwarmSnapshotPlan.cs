using System.Text.Json;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import.Sources;

/// <summary>Selects a Swarm's objects, and writes them as <c>orch stack deploy</c> would write them from the same file.</summary>
internal static class SwarmSnapshotPlan
{
    private const string VxlanIds = "com.docker.network.driver.overlay.vxlanid_list";

    internal static Service Parse(JsonElement service) => ModelJson.Type<Service>().Read(service)!;

    /// <summary>A leader that was started without an address to advertise has 0.0.0.0 in its status.</summary>
    internal static SourceHost HostOf(Node node) => new()
    {
        Id = node.Id.Value,
        Name = node.Description?.Hostname ?? node.Id.Value,
        Address = node is { Status.Addr: null or "0.0.0.0", ManagerStatus.Addr: var manager }
            && manager.LastIndexOf(':') is > 0 and var port
            ? manager[..port].Trim('[', ']')
            : node.Status.Addr ?? "",
        Machine = node.Description?.Platform.Architecture ?? "",
        IsReady = node.Status.State == NodeState.Ready,
        Availability = node.Spec.Availability,
        Labels = node.Spec.Labels,
    };

    /// <summary>A host that can run the service that reads the secrets.</summary>
    internal static SourceHost? FindSecretHost(SourceSnapshot snapshot, string machine) =>
        snapshot.Hosts.FirstOrDefault(host => host is { Problem: null, Availability: NodeAvailability.Active } && host.Machine == machine);

    /// <param name="stacks">Empty: everything.</param>
    internal static SourceSnapshot Build(SwarmObjects swarm, IReadOnlyList<string> stacks)
    {
        var (differences, problems) = (new List<string>(), new List<string>());
        var all = swarm.Services.Select(json => (Service: Parse(json), Json: json.GetProperty("Spec")))
            .Where(s => !s.Service.Spec.Labels.ContainsKey(HelperImage.Label))
            .OrderBy(s => s.Service.Spec.Name, StringComparer.Ordinal).ToList();
        var known = all.Select(s => StackOf(s.Service.Spec.Labels)).OfType<string>().Distinct().ToList();
        problems.AddRange(
            stacks.Except(known).Select(stack => $"--stack {stack}: the Swarm has only these stacks: {string.Join(", ", known)}"));
        var networkNames = swarm.Networks.ToDictionary(n => n.Id.Value, n => n.Name, StringComparer.Ordinal);
        var tasks = swarm.Tasks.Where(t => swarm.Hosts.Any(h => h.Id == t.NodeId.Value)).ToLookup(t => t.ServiceId);
        var (services, workloads) = (new List<SourceService>(), new List<SourceWorkload>());
        foreach (var (service, json) in all.Where(s => IsSelected(s.Service.Spec.Labels)))
        {
            var name = service.Spec.Name;
            var converted = Convert(service, [.. tasks[service.Id]], networkNames, differences);
            services.Add(converted);
            differences.AddRange(UnknownProperties.Find(json, ModelJson.Contract(typeof(ServiceSpec)))
                .Select(member => $"service {name}: orch has no {member.Where}, and leaves it out"));
            if (FindProblem(service, converted, tasks[service.Id]) is { } problem)
                problems.Add($"service {name} {problem}");
            if (converted.IsFinished)
                continue;
            var hasData = service.Spec.Mode.Replicated is { Replicas: not 0 }
                && converted.Mounts.Any(m => m is { Type: "volume", Source.Length: > 0 } or { Type: "bind", ReadOnly: false });
            workloads.Add(new(
                service.Id.Value, name, SuspensionPlan.WithPortNumbers(json.GetRawText(), converted.Spec.EndpointSpec?.Ports ?? []),
                hasData ? [.. converted.Tasks.Select(t => t.Host).Take((int)(service.Spec.Mode.Replicated!.Replicas ?? 1))] : []));
        }

        var joined = services.SelectMany(s => s.Spec.TaskTemplate.Networks).Select(n => n.Target).ToHashSet(StringComparer.Ordinal);
        var containers = services.Select(s => s.Spec.TaskTemplate.ContainerSpec).OfType<ContainerSpec>().ToList();
        foreach (var (other, _) in all.Where(s => !IsSelected(s.Service.Spec.Labels)))
        {
            differences.AddRange(
                other.Spec.TaskTemplate.Networks.Select(n => networkNames[n.Target]).Where(n => n != "host" && joined.Contains(n))
                .Select(n => $"service {other.Spec.Name} stays in the Swarm, and no longer shares the network {n} with the imported ones"));
        }

        return new()
        {
            DataPathPort = swarm.DataPathPort,
            Hosts = [.. swarm.Hosts.OrderBy(host => host.Name, StringComparer.Ordinal)],
            Services = services,
            Workloads = workloads,
            Networks = [.. swarm.Networks
                .Where(n => !n.Ingress && n.Name is not ("host" or "bridge") && (IsSelected(n.Labels) || joined.Contains(n.Name)))
                .OrderBy(n => n.Name, StringComparer.Ordinal).Select(Convert)],
            Secrets = [.. swarm.Secrets.Select(s => s.Spec).OrderBy(s => s.Name, StringComparer.Ordinal)
                .Where(s => IsSelected(s.Labels) || containers.Exists(c => c.Secrets.Any(used => used.SecretName == s.Name)))],
            Configs = [.. swarm.Configs.Select(c => c.Spec).OrderBy(c => c.Name, StringComparer.Ordinal)
                .Where(s => IsSelected(s.Labels) || containers.Exists(c => c.Configs.Any(used => used.ConfigName == s.Name)))],
            Differences = differences,
            Problems = problems,
        };

        bool IsSelected(IReadOnlyDictionary<string, string> labels) => stacks.Count == 0 || stacks.Contains(StackOf(labels));
    }

    internal static string? StackOf(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    private static string? FindProblem(Service service, SourceService converted, IEnumerable<ServiceTask> tasks) =>
        SuspensionPlan.IsMarked(service.Spec) ? "was stopped by another import: complete that import with --back or --finish, "
            + "where it was started"
        : service.Spec.TaskTemplate.ContainerSpec is null ? "runs a plugin, not a container: leave it out with --stack, or remove it"
        : converted.Mounts.Any(m => m.Type == "cluster") ? "mounts a cluster volume, which cannot be imported: leave it out with --stack"
        : service.UpdateStatus is { IsInProgress: true } ? "is being updated: wait until the update has finished"
        : converted.IsFinished && tasks.Any(t => !t.Status.State.IsTerminal()) ? "is a job that is still running: "
            + "wait until it has finished"
        : null;

    private static SourceService Convert(
        Service service, List<ServiceTask> tasks, Dictionary<string, string> networkNames, List<string> differences)
    {
        var (spec, template) = (service.Spec, service.Spec.TaskTemplate);
        var current = tasks.Where(t => t.Status.ContainerStatus is { ContainerId.Length: > 0 })
            .GroupBy(t => (t.Slot, Node: t.Slot == 0 ? t.NodeId : default))
            .Select(slot => slot.OrderBy(IsRunning).ThenBy(t => t.CreatedAt).Last())
            .OrderBy(t => t.Slot).ThenBy(t => t.NodeId).ToList();
        var converted = spec with
        {
            Networks = [],
            UpdateConfig = WithoutDefaultOrder(spec.UpdateConfig),
            RollbackConfig = WithoutDefaultOrder(spec.RollbackConfig),
            EndpointSpec = spec.EndpointSpec is { } endpoint ? endpoint with { Ports = Ports(service, differences) } : null,
            TaskTemplate = template with
            {
                Networks = [.. (template.Networks.Count > 0 ? template.Networks : spec.Networks)
                    .Select(n => n with { Target = networkNames[n.Target] })
                    .Select(n => n.Target is "host" or "bridge" && StackOf(spec.Labels) is null ? n with { Aliases = [] } : n)],
                ContainerSpec = template.ContainerSpec is not { } container ? null : container with
                {
                    // The stock client sorts whole entries, and orch their names. The order is part of a task.
                    Env = StackOf(spec.Labels) is null
                        ? container.Env
                        : [.. container.Env.OrderBy(e => e.Split('=')[0], StringComparer.Ordinal)],
                    Secrets = [.. container.Secrets.Select(s => s with { SecretId = "" })],
                    Configs = [.. container.Configs.Select(c => c with { ConfigId = "" })],
                },
            },
        };

        // Swarm creates the successor of a failed task at once, so a failure without one is final.
        var hasEnded = template.RestartPolicy is { Condition: not RestartCondition.Any } && current.Count > 0
            && current.TrueForAll(t => t.Status.State is TaskState.Complete or TaskState.Failed)
            && tasks.TrueForAll(t => t.Status.State.IsTerminal());
        var slots = current.Select(t => new SourceTask(t.Slot, t.NodeId.Value, t.Status.ContainerStatus!.ContainerId, IsRunning(t)));
        return new(converted, [.. slots]) { IsFinished = spec.Mode.IsJob || hasEnded };
    }

    private static bool IsRunning(ServiceTask task) =>
        task is { Status.State: TaskState.Starting or TaskState.Running, DesiredState: TaskState.Running };

    /// <summary>Swarm's API fills in the order. In orch, a stated one also holds for drains.</summary>
    private static UpdateConfig? WithoutDefaultOrder(UpdateConfig? config) =>
        config is { Order: "stop-first" } ? config with { Order = null } : config;

    /// <summary>The ports in the order of the spec, with the numbers that the Swarm has chosen.</summary>
    private static List<PortConfig> Ports(Service service, List<string> differences)
    {
        var ports = service.Spec.EndpointSpec!.Ports.ToList();
        for (var i = 0; i < ports.Count; i++)
        {
            if (ports[i] is not { PublishedPort: 0, PublishMode: "ingress" } port)
                continue;
            var chosen = service.Endpoint.Ports.FirstOrDefault(
                p => (p.TargetPort, p.Protocol, p.PublishMode) == (port.TargetPort, port.Protocol, "ingress")
                && !ports.Exists(other => (other.PublishedPort, other.Protocol) == (p.PublishedPort, p.Protocol)));
            if (chosen is null)
                continue;
            ports[i] = port with { PublishedPort = chosen.PublishedPort };
            differences.Add(
                $"service {service.Spec.Name} keeps the port {chosen.PublishedPort}, which the Swarm chose: write it into your file");
        }

        return ports;
    }

    private static NetworkCreateRequest Convert(Network network) => new()
    {
        Name = network.Name,
        Driver = network.Driver,
        Internal = network.Internal,
        Attachable = network.Attachable,
        EnableIpv6 = network.EnableIpv6 ? true : null,
        Ipam = network.Ipam.Config.Count > 0 ? network.Ipam : null,
        Options = network.Options.Where(option => option.Key != VxlanIds).ToDictionary(StringComparer.Ordinal),
        Labels = network.Labels,
    };
}
