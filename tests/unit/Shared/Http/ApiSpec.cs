using System.Runtime.CompilerServices;
using YamlDotNet.RepresentationModel;

namespace Orchestrator.Tests.Unit.Shared.Http;

/// <summary>The Engine API's own description (<c>tests/unit/Spec</c>), read once.</summary>
internal static class ApiSpec
{
    private static readonly YamlMappingNode Root = Load();
    private static readonly YamlMappingNode Definitions = (YamlMappingNode)Root["definitions"];

    /// <summary>Every method of every path.</summary>
    internal static IReadOnlyList<SpecRoute> Routes { get; } =
    [
        .. from path in ((YamlMappingNode)Root["paths"]).Children
           from call in ((YamlMappingNode)path.Value).Children
           select Route(call.Key.ToString().ToUpperInvariant(), path.Key.ToString(), (YamlMappingNode)call.Value),
    ];

    internal static SpecSchema Definition(string name) => Read((YamlMappingNode)Definitions[name]) with { Name = name };

    /// <summary>A schema with everything that it refers to.</summary>
    internal static SpecSchema Read(YamlMappingNode node)
    {
        var schema = new SpecSchema();
        if (node.Children.TryGetValue("$ref", out var reference))
            schema = Definition(reference.ToString().Split('/')[^1]);
        if (node.Children.TryGetValue("allOf", out var parts))
        {
            foreach (var part in ((YamlSequenceNode)parts).OfType<YamlMappingNode>().Select(Read))
                schema = new(schema.Type ?? part.Type, schema.Items ?? part.Items, schema.Values ?? part.Values,
                    schema.Members.Concat(part.Members).DistinctBy(m => m.Key).ToDictionary());
        }

        var own = node.Children.TryGetValue("properties", out var properties)
            ? ((YamlMappingNode)properties).Children.ToDictionary(p => p.Key.ToString(), p => (YamlMappingNode)p.Value)
            : [];
        return schema with
        {
            Type = node.Children.TryGetValue("type", out var type)
                ? type.ToString()
                : schema.Type ?? (own.Count + schema.Members.Count > 0 ? "object" : null),
            Items = Child(node, "items") ?? schema.Items,
            Values = Child(node, "additionalProperties") ?? schema.Values,
            Members = schema.Members.Concat(own).DistinctBy(m => m.Key).ToDictionary(),
        };
    }

    private static SpecRoute Route(string method, string path, YamlMappingNode call)
    {
        var responses = ((YamlMappingNode)call["responses"]).Children.ToDictionary(
            r => int.Parse(r.Key.ToString()), r => (YamlMappingNode)r.Value);
        var body = call.Children.TryGetValue("parameters", out var parameters)
            ? ((YamlSequenceNode)parameters).OfType<YamlMappingNode>()
                .FirstOrDefault(p => p.Children.TryGetValue("in", out var location) && location.ToString() == "body")
            : null;
        return new(
            method, path, [.. responses.Keys.Order()],
            body is null ? null : Child(body, "schema"),
            responses.Where(r => r.Key is 200 or 201).Select(r => Child(r.Value, "schema")).OfType<YamlMappingNode>().FirstOrDefault());
    }

    private static YamlMappingNode? Child(YamlMappingNode node, string name) =>
        node.Children.TryGetValue(name, out var child) ? child as YamlMappingNode : null;

    private static YamlMappingNode Load([CallerFilePath] string here = "")
    {
        var yaml = new YamlStream();
        using var reader = new StreamReader(Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "Spec", "engine-api-v1.50.yaml"));
        yaml.Load(reader);
        return (YamlMappingNode)yaml.Documents[0].RootNode;
    }
}

/// <param name="Body">The schema of the request's body.</param>
/// <param name="Response">The schema of the successful response.</param>
internal sealed record SpecRoute(string Method, string Path, IReadOnlyList<int> Statuses, YamlMappingNode? Body, YamlMappingNode? Response)
{
    public override string ToString() => $"{Method} {Path}";
}

/// <param name="Items">Of a list.</param>
/// <param name="Values">Of a map.</param>
internal sealed record SpecSchema(
    string? Type, YamlMappingNode? Items, YamlMappingNode? Values, IReadOnlyDictionary<string, YamlMappingNode> Members)
{
    internal SpecSchema() : this(null, null, null, new Dictionary<string, YamlMappingNode>())
    {
    }

    /// <summary>The definition's name, if it has one.</summary>
    internal string? Name { get; init; }
}
