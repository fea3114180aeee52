using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses <c>network_mode: service:NAME</c>.</summary>
internal static class JoinedNetworkParser
{
    private const string Prefix = "service:";

    internal static bool IsJoining(ComposeNode? node) => node is ScalarNode mode && mode.Text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The service starts after the other one, and again with each new version of it.</summary>
    internal static ComposeDependency? Read(MapReader body) => body.Take("network_mode") is ScalarNode mode && IsJoining(mode)
        ? new(mode.Text[Prefix.Length..], mode.At, DependencyCondition.Started, Restart: true, Required: true)
        : null;
}
