using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Applies each <see cref="ComposeJoin"/> when all services are known. Swarm ignores these keys, so files in use have them where they
/// cannot work. Such a service keeps a namespace of its own, with a warning.
/// </summary>
internal sealed class JoinedNamespaces(IReadOnlyList<ComposeService> services, IReadOnlyList<ComposeVolume> volumes, ProblemList problems)
{
    private readonly Dictionary<string, ComposeService> byName = services.ToDictionary(service => service.Name, StringComparer.Ordinal);
    private readonly ILookup<string?, ComposeService> byContainer = services.ToLookup(one => one.ContainerName, StringComparer.Ordinal);

    internal List<ComposeService> Apply() => [.. services.Select(service => service.Joins.Aggregate(service, Join))];

    private ComposeService Join(ComposeService service, ComposeJoin join)
    {
        if (FindBlocker(service, join) is { } reason)
        {
            problems.WarnOfIgnored(join.At, $"services.{service.Name}.{join.Key}", reason);
            return service;
        }

        var (owner, own) = (FindOwner(join)!.Name, service.Container.Orch ?? new());
        own = join.Key switch
        {
            "pid" => own with { PidOf = owner },
            "ipc" => own with { IpcOf = owner },
            _ => own with { NetworkOf = owner },
        };

        // The service starts after the other one, and again with each new version of it.
        var needed = service.DependsOn.FirstOrDefault(need => need.Service == owner)
            ?? new(owner, join.At, DependencyCondition.Started, Restart: true, Required: true);
        return service with
        {
            NetworkMode = join.IsNetwork ? "none" : service.NetworkMode,
            Container = service.Container with { Orch = own },
            DependsOn = [.. service.DependsOn.Where(need => need.Service != owner), needed with { Restart = true }],
        };
    }

    private ComposeService? FindOwner(ComposeJoin join) =>
        join.NamesContainer ? byContainer[join.Name].FirstOrDefault() : byName.GetValueOrDefault(join.Name);

    private static bool IsInDialect(ComposeService service, ComposeJoin join) =>
        service.Dialect.AppliesHostKeys || join is { IsNetwork: true, NamesContainer: false };

    private string? FindBlocker(ComposeService service, ComposeJoin join)
    {
        if (FindOwner(join) is not { } owner)
        {
            return join.NamesContainer
                ? $"no service of the deploy has the container_name '{join.Name}', and any other container may be on another node"
                : $"the deploy has no service '{join.Name}'{problems.Suggest(join.Name, byName.Keys)}";
        }

        if (!IsInDialect(service, join))
            return IgnoredKeys.AsInSwarm;
        if (FindConflict(service, join, owner) is { } conflict)
            return conflict;
        var addsDependency = service.DependsOn.All(need => need.Service != owner.Name);
        if (addsDependency && WaitsFor(owner.Name, service.Name))
            return $"{owner.Name} would have to start first, but it depends on {service.Name}";
        if (owner.Mode.IsGlobal)
            return null;
        var spread = Array.Find([service, owner], member => !FitsOneNode(member));
        return spread is null ? null : $"the tasks of {spread.Name} would have to run on one node; give it one replica";
    }

    /// <summary>The reason why the engine would refuse the container.</summary>
    private static string? FindConflict(ComposeService service, ComposeJoin join, ComposeService owner)
    {
        if (join.Key == "ipc" && owner.Container.Orch?.IpcMode is not ("shareable" or "host"))
            return $"{owner.Name} does not have ipc: shareable";
        if (!join.IsNetwork)
            return null;
        if (service.Networks.Count + service.Ports.Count > 0)
            return $"the service has networks or ports of its own; move them to {owner.Name}";
        return service.Container is { Hostname: null or "", DnsConfig: null, Hosts.Count: 0 }
            ? null
            : $"the service has a hostname, dns or extra_hosts of its own; move them to {owner.Name}";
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
            foreach (var owner in service.Joins.Where(join => IsInDialect(service, join)).Select(FindOwner).OfType<ComposeService>())
                open.Push(owner.Name);
        }

        return seen.Contains(awaited);
    }
}
