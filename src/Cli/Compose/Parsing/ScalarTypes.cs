using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>The types of the values, by the paths of their keys, as the parser found them. The items of a list share one path.</summary>
/// <remarks>
/// With quotes or variables, numbers and booleans are strings in the files. Other readers of the written stack, such as Docker, insist on
/// the type.
/// </remarks>
internal sealed class ScalarTypes
{
    private readonly Dictionary<string, ScalarType> types = new(StringComparer.Ordinal);

    /// <summary>A longer path has no type, and neither has one below it. So it need not grow.</summary>
    private int maxPathLength;

    internal void Record(string path, ScalarType type) => (types[path], maxPathLength) = (type, Math.Max(maxPathLength, path.Length));

    /// <summary>Writes each value in the YAML form of its type. Values that were not read keep their form.</summary>
    internal MappingNode Apply(MappingNode source) => Apply(source, "", null);

    private MappingNode Apply(MappingNode map, string path, ScalarType? type) => map with
    {
        Entries =
            [.. map.Entries.Select(e => e with { Value = Apply(e.Value, path.Length > maxPathLength ? path : Join(path, e.Key), type) })],
    };

    private ComposeNode Apply(ComposeNode node, string path, ScalarType? outer)
    {
        var type = types.TryGetValue(path, out var own) ? own : outer;
        return node switch
        {
            MappingNode map => Apply(map, path, type),
            SequenceNode list =>
                list with
                {
                    Items = [.. list.Items.Where(i => !(type == ScalarType.OptionalText && i is ScalarNode { IsEmpty: true }))
                        .Select(i => i is ScalarNode item ? Typed(item, type) : Apply(i, path, type))],
                },
            ScalarNode { IsEmpty: true } => new ScalarNode(node.At, "", ScalarForm.Plain), // a key whose variables are empty has no value
            ScalarNode scalar => Typed(scalar, type),
            _ => node,
        };
    }

    private static ScalarNode Typed(ScalarNode scalar, ScalarType? type)
    {
        var plain = scalar with { Form = ScalarForm.Plain };
        return type switch
        {
            ScalarType.Boolean when MapReader.Boolean(scalar.Text) is { } value => plain with { Text = value ? "true" : "false" },
            ScalarType.Number when plain.IsNumber => plain,
            null => scalar,
            _ => scalar with { Form = ScalarForm.Quoted },
        };
    }

    internal static string Join(string path, string key) => path.Length == 0 ? key : $"{path}.{key}";
}

/// <summary>The type that a key of a Compose file expects of its scalar values.</summary>
internal enum ScalarType
{
    Text,

    /// <summary>A string that is skipped in a list if its variables are empty.</summary>
    OptionalText,
    Boolean,

    /// <summary>A number. A value that is not one, such as a range of ports, stays a string.</summary>
    Number,
}
