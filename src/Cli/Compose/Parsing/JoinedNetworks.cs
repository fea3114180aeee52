using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Applies <c>network_mode: service:NAME</c> when all services are known. Swarm ignores the key, so files in use have it where it cannot
/// work. Such a service keeps a network of its own, with a warning.
/// </summary>
internal sealed class JoinedNetworks(IReadOnlyList<ComposeService> services, IReadOnlyList<ComposeVolume> volumes, ProblemList problems)
{
    private readonly Dictionary<string, ComposeService> byName = services.ToDictionary(service => service.Name, StringComparer.Ordinal);

    internal List<ComposeService> Apply() => [.. services.Select(Join)];

    private ComposeService Join(ComposeService service)
    {
        if (service.NetworkOwner is not { } owner)
            return service;
        var stated = service.DependsOn.FirstOrDefault(need => need.Service == owner.Service);
        if (FindBlocker(service, owner.Service) is { } reason)
        {
            problems.WarnOfIgnored(owner.At, $"services.{service.Name}.network_mode", reason);
            return service;
        }

        return service with
        {
            NetworkMode = "none",
            Container = service.Container with { Orch = (service.Container.Orch ?? new()) with { NetworkOf = owner.Service } },
            DependsOn = [.. service.DependsOn.Where(need => need.Service != owner.Service), (stated ?? owner) with { Restart = true }],
        };
    }

    private string? FindBlocker(ComposeService service, string name)
    {
        if (!byName.TryGetValue(name, out var owner))
            return $"the deploy has no service '{name}'{problems.Suggest(name, byName.Keys)}";
        if (service.Networks.Count + service.Ports.Count > 0)
            return $"the service has networks or ports of its own; move them to {name}";
        var addsDependency = service.DependsOn.All(need => need.Service != name);
        if (addsDependency && WaitsFor(name, service.Name))
            return $"{name} would have to start first, and it waits for {service.Name}";
        if (owner.Mode.IsGlobal)
            return null;
        var spread = Array.Find([service, owner], member => !FitsOneNode(member));
        return spread is null ? null : $"the tasks of {spread.Name} would have to run on one node; give it one replica";
    }

    private bool FitsOneNode(ComposeService service)
    {
        var spec = service.ToPlacementSpec(volumes);
        return ReplicaSharing.FitsOneNode(spec) && AutoscaleOptions.Effective(spec) is not { Max: > 1 };
    }

    private bool WaitsFor(string first, string awaited)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var open = new Stack<string>([first]);
        while (open.TryPop(out var name))
        {
            if (!seen.Add(name) || !byName.TryGetValue(name, out var service))
                continue;
            foreach (var need in service.DependsOn)
                open.Push(need.Service);
            if (service.NetworkOwner is { } owner)
                open.Push(owner.Service);
        }

        return seen.Contains(awaited);
    }
}
