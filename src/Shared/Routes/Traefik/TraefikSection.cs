using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The labels of one of Traefik's routers, services or middlewares.</summary>
/// <param name="Name">In lower case: Traefik merges labels whose names differ only in case.</param>
public sealed record TraefikSection(string Name, IReadOnlyList<TraefikLabel> Labels)
{
    /// <summary>Whether the two have the same options with the same values, which lets several services define one middleware.</summary>
    public bool IsSame(TraefikSection other) => Labels.Count == other.Labels.Count && Settings().SequenceEqual(other.Settings());

    internal TraefikLabel? Find(string option) => Labels.FirstOrDefault(label => label.Name == option);

    private IEnumerable<(string Name, string Value)> Settings() =>
        Labels.Select(label => (label.Name, label.Value)).OrderBy(setting => setting.Name, StringComparer.Ordinal);
}

/// <summary>One option of a <see cref="TraefikSection"/>.</summary>
/// <param name="Key">The label as the user wrote it.</param>
/// <param name="Option">The end of the key, as version 2 spells it, such as <c>loadbalancer.server.port</c>.</param>
public sealed record TraefikLabel(string Key, string Option, string Value)
{
    /// <summary>The option in lower case.</summary>
    internal string Name { get; } = Option.ToLowerInvariant();

    /// <summary>As Go's <c>strconv.ParseBool</c> reads the value; null if it does not.</summary>
    internal bool? Flag => Value switch
    {
        "1" or "t" or "T" or "true" or "True" or "TRUE" => true,
        "0" or "f" or "F" or "false" or "False" or "FALSE" => false,
        _ => null,
    };

    internal string[] Items => Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>Collects one sentence for each label that is not understood. No sentence has a password's hash.</summary>
internal sealed class TraefikProblems
{
    private const int MaxProblems = 100;
    private const int MaxLength = 500;

    private readonly SortedSet<string> sentences = new(StringComparer.Ordinal);

    internal void Add(string key, string reason)
    {
        var sentence = $"label '{key}': {reason}";
        sentences.Add(ControlCharacters.Escape(sentence.Length > MaxLength ? sentence[..MaxLength] + "…" : sentence));
    }

    internal void Ignore(TraefikLabel label, string reason = "orch has no such option") => Add(label.Key, $"ignored: {reason}");

    internal IReadOnlyList<string> ToList() => sentences.Count <= MaxProblems
        ? [.. sentences]
        : [.. sentences.Take(MaxProblems), $"{sentences.Count - MaxProblems} more labels are not understood"];
}
