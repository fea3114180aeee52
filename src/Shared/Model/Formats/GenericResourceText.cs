using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Generic resources as text: <c>KIND=NUMBER</c> for interchangeable units, <c>KIND=NAME</c> for one unit with a name.</summary>
public static class GenericResourceText
{
    /// <summary>Separates the names of one unit in a node's description: a CDI file may list a GPU by its index and by its UUID.</summary>
    public const char AliasSeparator = '|';

    private const string VariablePrefix = "DOCKER_RESOURCE_";

    extension(GenericResource resource)
    {
        public string Kind => resource.NamedResourceSpec?.Kind ?? resource.DiscreteResourceSpec?.Kind ?? "";

        /// <summary>The unit's name, or the number of units.</summary>
        public string ValueText =>
            resource.NamedResourceSpec?.Value ?? (resource.DiscreteResourceSpec?.Value ?? 0).ToString(CultureInfo.InvariantCulture);
    }

    public static GenericResource Named(string kind, string name) => new() { NamedResourceSpec = new() { Kind = kind, Value = name } };

    public static GenericResource Discrete(string kind, long count) =>
        new() { DiscreteResourceSpec = new() { Kind = kind, Value = count } };

    /// <summary>Null if the text is not <c>KIND=VALUE</c>.</summary>
    public static GenericResource? Parse(string text) =>
        text.Split('=', StringSplitOptions.TrimEntries) is not [{ Length: > 0 } kind, { Length: > 0 } value] ? null
        : long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count) ? Discrete(kind, count)
        : Named(kind, value);

    public static string Format(GenericResource resource) => $"{resource.Kind}={resource.ValueText}";

    /// <summary>Swarm's variables for a task's resources: <c>DOCKER_RESOURCE_GPU=a,b</c>. A CDI device sets its own.</summary>
    public static IEnumerable<string> Variables(IEnumerable<GenericResource> assigned) => assigned
        .Where(resource => !CdiName.IsKind(resource.Kind))
        .GroupBy(resource => resource.Kind.ToUpperInvariant(), resource => resource.ValueText, StringComparer.Ordinal)
        .Select(kind => $"{VariablePrefix}{kind.Key}={string.Join(',', kind)}");
}
