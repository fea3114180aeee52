using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the key <c>depends_on</c>. <see cref="DependencyChecks"/> checks it when all services are known.</summary>
internal static class DependencyParser
{
    internal static IReadOnlyList<ComposeDependency> Read(MapReader body)
    {
        switch (body.Take("depends_on"))
        {
            case null:
                return [];
            case SequenceNode:
                return [.. body.ScalarOrScalars("depends_on").Select(s => Started(s.Text, s.At) with { IsNameAlone = true })];
            case MappingNode map:
                return [.. map.Entries.Select(e => Dependency(e, body))];
            case var node:
                body.Wrong(node, "depends_on", "a list or a mapping");
                return [];
        }
    }

    private static ComposeDependency Dependency(MappingEntry need, MapReader body)
    {
        var started = Started(need.Key, need.At);
        if (need.Value is not MappingNode inner)
        {
            if (need.Value is not ScalarNode { IsNull: true })
                body.Wrong(need.Value, $"depends_on.{need.Key}", "a mapping");
            return started with { IsNameAlone = true };
        }

        var map = body.Nested(inner, $"depends_on.{need.Key}");
        var read = started with
        {
            Condition = map.OneOf("condition", "service_started", "service_healthy", "service_completed_successfully") switch
            {
                "service_healthy" => DependencyCondition.Healthy,
                "service_completed_successfully" => DependencyCondition.Completed,
                _ => DependencyCondition.Started,
            },
            Restart = map.Flag("restart") ?? false,
            Required = map.Flag("required") ?? true,
        };
        map.Close();
        return read;
    }

    private static ComposeDependency Started(string service, SourceLocation at) =>
        new(service, at, DependencyCondition.Started, Restart: false, Required: true);
}
