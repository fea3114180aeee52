using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>A service's <c>x-orch.allow</c>.</summary>
/// <param name="Entries">As the file has them.</param>
internal sealed record ComposeAllow(IReadOnlyList<PeerReference> Entries)
{
    /// <summary>The allowed services of the file. The other entries are full names.</summary>
    internal IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>An empty list admits only the service's own replicas, and the spec says so by naming the service.</summary>
    internal IReadOnlyList<string> ListNames(string stack, string own) =>
    [
        .. Keys.Select(key => $"{stack}_{key}").Union(Entries.Select(entry => entry.Service).Except(Keys))
            .DefaultIfEmpty($"{stack}_{own}").Order(StringComparer.Ordinal),
    ];
}

/// <summary>Parses <c>allow</c> below the <c>x-orch</c> of a service and of a port.</summary>
internal static class AllowParser
{
    private const string Key = "allow";

    /// <summary>Null if the service has no such key.</summary>
    internal static ComposeAllow? ReadServices(MapReader extension)
    {
        var entries = Read(extension, AllowedServices.Check, "name the services that may connect, or write [] for none");
        var subject = $"{extension.Subject}.{Key}";
        return entries is null ? null : new([.. entries.Select(entry => new PeerReference(entry.Text, subject, entry.At))]);
    }

    /// <summary>Null if the port has no such key.</summary>
    internal static IReadOnlyList<string>? ReadClients(MapReader port)
    {
        const string advice = "name addresses or ranges such as 10.8.0.0/16. To close the port to all, do not publish it";
        if (port.Map(ComposeNames.Extension) is not { } map)
            return null;
        var entries = Read(map, AllowedClients.Check, advice);
        if (map.Take(Key) is SequenceNode { Items: [] } empty)
            map.Problems.Add(empty.At, $"{map.Subject}.{Key} is empty: {advice}");
        map.Close();
        return entries?.Select(entry => entry.Text).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
    }

    /// <summary>Tells the file's own services from those of other stacks, when all are known.</summary>
    /// <param name="leftOut">Services whose profiles are not enabled. They may run since an earlier deploy, and keep their right.</param>
    internal static List<ComposeService> Resolve(IReadOnlyList<ComposeService> services, HashSet<string> leftOut, ProblemList problems)
    {
        if (services.All(service => service.Allow is null))
            return [.. services];
        var keys = services.Select(service => service.Name).Concat(leftOut).ToHashSet(StringComparer.Ordinal);
        var hooks = services.Where(service => service.HookOf is not null).ToLookup(job => job.HookOf!, job => job.Name);
        foreach (var (name, subject, at) in services.SelectMany(service => service.Allow?.Entries ?? []))
        {
            if (!keys.Contains(name) && name.AsSpan().IndexOfAny('_', '*') < 0)
            {
                problems.Add(at, $"{subject} names '{name}', which is neither a service of the file nor another stack's as STACK_SERVICE"
                    + problems.Suggest(name, keys));
            }
        }

        return [.. services.Select(service => service.Allow is { } allow ? service with { Allow = WithKeys(allow, service) } : service)];

        // The job of a pre_start hook has the rights of its service.
        ComposeAllow WithKeys(ComposeAllow allow, ComposeService service)
        {
            var named = allow.Entries.Select(entry => entry.Service).Where(keys.Contains).ToList();
            return allow with { Keys = [.. named, .. named.Append(service.Name).SelectMany(key => hooks[key])] };
        }
    }

    /// <summary>A key without a value must not pass for an absent one, which would admit all.</summary>
    private static List<ScalarNode>? Read(MapReader map, Func<string, string?> check, string advice)
    {
        var entries = map.ScalarOrScalars(Key);
        if (map.LocationOf(Key) is not { } at)
            return null;
        if (map.Lacks(Key))
            map.Problems.Add(at, $"{map.Subject}.{Key} has no value: {advice}");
        foreach (var entry in entries)
        {
            if (check(entry.Text) is { } problem)
                map.Problems.Add(entry.At, $"{map.Subject}.{Key}: {problem}");
        }

        return [.. entries.Where(entry => check(entry.Text) is null)];
    }
}
