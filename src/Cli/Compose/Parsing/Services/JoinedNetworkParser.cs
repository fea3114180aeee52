using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Parses <c>network_mode: service:NAME</c>. The service starts after the other one, and again with each new version of it.
/// </summary>
internal static class JoinedNetworkParser
{
    private const string Prefix = "service:";

    internal static bool IsJoining(ComposeNode? node) => node is ScalarNode mode && mode.Text.StartsWith(Prefix, StringComparison.Ordinal);

    internal static ComposeService Read(MapReader body, ComposeService service)
    {
        if (body.Take("network_mode") is not ScalarNode mode || !IsJoining(mode))
            return service;
        var other = mode.Text[Prefix.Length..];
        foreach (var key in new[] { "networks", "ports" })
        {
            if (body.Take(key) is { } given and not SequenceNode { Items.IsEmpty: true })
                body.Problems.Add(given.At, $"{body.Subject} has the network of {other}, so its '{key}' belong to that service");
        }

        var stated = service.DependsOn.FirstOrDefault(dependency => dependency.Service == other)
            ?? new(other, mode.At, DependencyCondition.Started, Restart: true, Required: true);
        return service with
        {
            NetworkMode = "none",
            Container = service.Container with { Orch = (service.Container.Orch ?? new()) with { NetworkOf = other } },
            DependsOn = [.. service.DependsOn.Where(dependency => dependency.Service != other), stated with { Restart = true }],
        };
    }
}
